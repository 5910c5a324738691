import type { Answer, Call, CommandEntry } from '../command.ts';
import { FoundCronJob, JobNotFound, NotOfMezzo } from '../job/findJob.ts';
import { referenceTo } from '../reference.ts';
import { findOwners, type Owner } from './owners.ts';

export type Owners = readonly [Owner, ...Owner[]];

/** Extends a command for jobs: if its argument names work of another controller, `onOwners` runs. */
export const orOwner = (
  entry: CommandEntry,
  onOwners: (owners: Owners, call: Call) => Promise<Answer | undefined>,
): CommandEntry => ({
  ...entry,
  run: (call) =>
    entry.run(call).catch(async (error: unknown) => {
      const isForeign = error instanceof NotOfMezzo;
      if (!(isForeign || error instanceof JobNotFound) || error instanceof FoundCronJob)
        throw error;
      const [name = ''] = call.args;
      const finding = findOwners(call.cluster, name);
      const [first, ...others] = await (isForeign ? finding : finding.catch(() => []));
      if (first !== undefined) return await onOwners([first, ...others], call);
      if (!isForeign) throw error;
      throw new Error(
        `no Pod in this namespace is or belongs to ${name}; check the name and -n, or see kubectl describe ${name}`,
      );
    }),
});

export function onlyOwner(owners: Owners): Owner {
  if (owners.length === 1) return owners[0];
  const names = owners.map(({ object }) => referenceTo(object));
  throw new Error(`several objects have this name; write ${names.join(' or ')}`);
}
