import { readFile } from 'node:fs/promises';
import { load } from 'js-yaml';
import { type Answer, type Call, type CommandEntry, UsageError } from '../command.ts';
import { EARLIER_RELEASES, type EarlierRelease, findRelease } from '../earlierReleases.ts';
import type { Unread } from '../inventory/unread.ts';
import { packageFile } from '../packageFile.ts';
import { cautionsFor } from './cautions.ts';
import { type ClusterObject, decideHarms, type Harm } from './decideHarms.ts';
import { decideStops } from './decideStops.ts';
import { describeAnswer } from './describeAnswer.ts';
import { gatherFacts } from './gatherFacts.ts';
import type { ReleasedFields } from './releasedFields.ts';

function releaseNamed(name: string): EarlierRelease {
  const found = findRelease(name);
  if (found !== undefined) return found;
  const known = EARLIER_RELEASES.map(({ version }) => version).join(', ');
  throw new UsageError(`there is no earlier release ${name}; use one of ${known}`);
}

/** Reads the fields of a release, which is named by its version or its commit. */
export async function readRelease(name: string): Promise<ReleasedFields> {
  const file = packageFile(`cli/releases/${releaseNamed(name).commit}.yaml`);
  return load(await readFile(file, 'utf8')) as ReleasedFields;
}

const asHarm = ({ what, why, remedy }: Unread): Harm => ({
  kind: 'List',
  name: what,
  reason: 'NotRead',
  fields: [],
  effect: 'the check lacks these objects, so a rollback may do harm that is not listed',
  remedy,
  isKnown: false,
  why,
});

async function checkRollback({ cluster, args: [name = ''], style, now }: Call): Promise<Answer> {
  const [named, release] = [releaseNamed(name), await readRelease(name)];
  const facts = await gatherFacts(cluster, now.getTime());
  const objects = [...facts.objects, ...(facts.pods as readonly object[] as ClusterObject[])];
  const harms = [
    ...decideHarms({ ...facts, release, objects }),
    ...decideStops(facts, named.version),
    ...facts.unread.map(asHarm),
  ];
  const cautions = cautionsFor(named, facts);
  const data = { release: name, version: named.version, harms, cautions };
  return { text: describeAnswer(data, style), data, failed: harms.length > 0 };
}

export const CHECK_ROLLBACK_COMMAND: CommandEntry = {
  usage: 'check-rollback <release>',
  does: 'lists the objects and running tasks that a rollback of Mezzo to an earlier release, such as 0.5.0, would or might harm, with remedies; exits with 1 if there are any',
  run: checkRollback,
};
