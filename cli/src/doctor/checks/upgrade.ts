import { groupBy } from '../../../../common/model/groupBy.ts';
import { NAMESPACE_ROLE } from '../../../../common/model/guest.ts';
import { isUnguarded } from '../../../../common/schema/roleAccess.ts';
import { fewOf } from '../../inventory/unread.ts';
import { type Case, type Check, check, patchCommand, shellWord } from '../check.ts';
import { decideFilledShares } from '../decideFilledShares.ts';
import { decideListings, type Listing } from '../decideListings.ts';
import { becomesManaged, decideNewlyGated } from '../decideNewlyGated.ts';
import type { Facts } from '../facts.ts';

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

/** True while the statuses of the Roles come from 0.6.0 or an earlier release. */
const isBeforeUpgrade = ({ roles }: Pick<Facts, 'roles'>): boolean => roles.some(isUnguarded);

/** What this release treats differently from 0.6.0. These checks read no operator, so they work before an upgrade. */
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
  check({
    name: 'GatedAfterUpgrade',
    severity: 'warning',
    problem:
      "After the upgrade from 0.6.0, the new Pods of these DaemonSets and `system-*` workloads get the gate, and must fit in their role's limits. Running Pods stay.",
    remedy:
      'Raise a limit that is too low. Move a workload that must start while Mezzo is down to a namespace that is not managed.',
    needs: ['namespaces', 'roles', 'quotas', 'templates'],
    find: (facts) => (isBeforeUpgrade(facts) ? decideNewlyGated(facts) : []),
  }),
  check({
    name: 'ManagedAfterUpgrade',
    severity: 'warning',
    problem:
      "After the upgrade from 0.6.0, the namespaces of these stages are managed. Their new Pods must fit in their role's limits, and their Pods can be evicted.",
    remedy: 'Run `mezzo doctor --admit NAMESPACE` to see what changes there.',
    needs: ['namespaces', 'roles'],
    find: (facts) =>
      (isBeforeUpgrade(facts) ? facts.namespaces : [])
        .filter(becomesManaged)
        .map(({ name }) => ({ where: name, command: `mezzo doctor --admit ${shellWord(name)}` })),
  }),
  check({
    name: 'ShareFilledByProtectedPods',
    severity: 'warning',
    problem:
      'Essential Pods fill the fair shares of these roles. After the upgrade from 0.6.0, their rollouts and drained Pods evict nothing of other roles, and wait until a Pod ends.',
    remedy:
      'If no Pod on your cluster ends by itself, give each role a guarantee that covers one more Pod, or set `maxUnavailable: 1`.',
    needs: ['roles', 'pods', 'work'],
    find: (facts) => (isBeforeUpgrade(facts) ? decideFilledShares(facts) : []),
  }),
];
