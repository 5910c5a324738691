import { groupBy } from '../../../../common/model/groupBy.ts';
import { NAMESPACE_ROLE } from '../../../../common/model/guest.ts';
import { fewOf } from '../../inventory/unread.ts';
import { type Case, type Check, check, patchCommand, shellWord } from '../check.ts';
import { decideListings, type Listing } from '../decideListings.ts';

function caseOf({ role, closed, remedy }: Listing): Case {
  const users = Array.from(
    groupBy(closed, ({ namespace }) => namespace),
    ([namespace, uses]) =>
      `${namespace} (${fewOf([...new Set(uses.flatMap(({ title }) => title ?? []))])})`,
  );
  const [where, detail] = [`role ${role.spec.path}`, `used from ${users.join(', ')}`];
  if (remedy.kind === 'manual')
    return { where, detail: `${detail}; there is no safe command, because ${remedy.why}` };
  const pins = Array.from(
    remedy.pins,
    ([name, pin]) =>
      `kubectl annotate namespace ${shellWord(name)} --overwrite ${shellWord(`${NAMESPACE_ROLE}=${pin}`)}`,
  );
  const list = patchCommand('mrole', role.metadata.name, { namespaces: remedy.namespaces });
  return { where, detail, command: [...pins, list].join(' && ') };
}

/** What this release treats differently from 0.6.0. The check reads no operator, so it works before an upgrade. */
export const UPGRADE_CHECKS: readonly Check[] = [
  check({
    name: 'RoleClosed',
    severity: 'warning',
    problem:
      'Namespaces use roles that were not given to them. In this release, their workloads keep what they have there, but cannot grow, and new ones do not start.',
    remedy:
      "First move each workload whose use you do not intend to its namespace's role, and run this check again. Then run the commands, which `-o wide` shows. They change no charge, but let each namespace use the role's whole quota.",
    needs: ['namespaces', 'roles', 'quotas', 'pods', 'work', 'templates'],
    find: (facts) => decideListings(facts).map(caseOf),
  }),
];
