import { dump } from 'js-yaml';
import { groupBy } from '../../../common/model/groupBy.ts';
import {
  NAMESPACE_ADMIT,
  NAMESPACE_PROTECT_STATEFUL,
  NAMESPACE_ROLE,
} from '../../../common/model/guest.ts';
import { roleLabel } from '../../../common/model/rolePaths.ts';
import { listOf } from '../command.ts';
import { describeUnread } from '../inventory/unread.ts';
import { wrap } from '../terminal.ts';
import type { Plan, Section } from './decidePlan.ts';

const WIDTH = 110;

/** Names of images and owners are users' text, and a line break in one would end the comment. */
const comment = (text: string): readonly string[] =>
  wrap(text.replace(/[^ -~]/g, '?'), WIDTH).map((line) => `# ${line}`);

/**
 * The labels are commands, not objects. Applying a partial Namespace would strip what an earlier
 * apply has set, and `kubectl delete -f` would delete the namespace with all that is in it.
 * One write sets all labels, so no database is evictable in between. It names the role, because the
 * chart's policy for resizes cannot read Roles.
 */
function commandsOf({ teams }: Plan): { readonly admit: readonly string[]; readonly undo: string } {
  const roles = teams.flatMap((team) => team.roles);
  const label = (namespaces: readonly string[]) =>
    `kubectl label namespace ${namespaces.join(' ')}`;
  return {
    admit: roles.map(
      ({ path, namespaces }) =>
        `${label(namespaces)} ${NAMESPACE_ROLE}=${roleLabel(path)} ${NAMESPACE_PROTECT_STATEFUL}=true ${NAMESPACE_ADMIT}=true`,
    ),
    undo: `${label(roles.flatMap(({ namespaces }) => namespaces))} ${NAMESPACE_ADMIT}- ${NAMESPACE_ROLE}-`,
  };
}

export const describeLeftOut = ({ leftOut }: Plan): readonly string[] =>
  [...groupBy(leftOut, ({ why }) => why)].map(
    ([why, entries]) =>
      `Left out (${why}): ${entries.map(({ namespace }) => namespace).join(', ')}`,
  );

const documentsOf = ({ objects, notes }: Section): readonly string[] =>
  objects.flatMap((object, index) => [
    '---',
    ...(index === 0 ? notes.flatMap(comment) : []),
    dump(object, { flowLevel: 2, lineWidth: -1, noRefs: true }).trimEnd(),
  ]);

const mayEvict = ({ hasMezzo, pools }: Plan): boolean => hasMezzo && pools.length > 0;

function instructionsOf(plan: Plan): readonly string[] {
  if (plan.teams.length === 0)
    return ['# Review this file, and `kubectl apply` it. To undo that, `kubectl delete` it.'];
  const { admit, undo } = commandsOf(plan);
  return [
    `# Review this file, and \`kubectl apply\` it once Mezzo is installed.${mayEvict(plan) ? '' : ' That changes no Pod.'}`,
    '# Then turn sharing on. From then on Mezzo may evict Pods, other than the protected ones:',
    ...admit.map((command) => `#   ${command}`),
    '# To undo, run this, and then `kubectl delete` this file:',
    `#   ${undo}`,
    '# Pods that were created meanwhile stay evictable until Mezzo is uninstalled.',
  ];
}

export function formatPlan(plan: Plan): string {
  return [
    ...instructionsOf(plan),
    ...[
      ...(plan.hasMezzo
        ? [
            `Run \`mezzo doctor\` first: an operator older than this command ignores ${NAMESPACE_PROTECT_STATEFUL}.`,
          ]
        : []),
      ...(mayEvict(plan)
        ? [
            'Where reclaim is on already, a Pool can make Mezzo evict Pods that hold more than their share of it.',
          ]
        : []),
      ...plan.unread.map((unread) => `The survey ${describeUnread(unread)}.`),
      ...describeLeftOut(plan),
    ].flatMap(comment),
    ...[...plan.pools, ...plan.teams].flatMap(documentsOf),
  ].join('\n');
}

/** Returns the objects as a List, for programs. */
export const planData = ({ pools, teams }: Plan): object =>
  listOf([...pools, ...teams].flatMap(({ objects }) => objects));
