import type { QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import type { BudgetObject } from '../model/disruptionController.ts';
import { isWithin } from '../model/facts/amounts.ts';
import { outranks, type Rank, ranksOf } from '../model/facts/demand.ts';
import { type Edit, REACTION_MS } from '../model/facts/facts.ts';
import { isOperator, type PodRecord } from '../model/facts/podRecord.ts';
import { hasGuarantee } from '../model/facts/quotaRules.ts';
import { matches } from '../model/observed/cluster.ts';
import type { Books } from './check.ts';

/** Work for which the operator has begun something that it must finish. */
export interface Stake {
  /** When the operator took the first step. */
  readonly atMs: number;
  readonly ranks: readonly Rank[];
  /** The Pods that it may have to evict. */
  readonly pods: readonly PodRecord[];
  /** The nodes whose room it counts on, if they are known. */
  readonly nodes?: readonly string[] | undefined;
  /** The owners whose starts are a part of the plan. */
  readonly ignores?: readonly (string | undefined)[];
}

/** Names an event that the operator could not foresee, and that concerns the stake's nodes, quota or Pods. */
export function findDisturbance(
  { facts, quotas, reservations }: Books,
  stake: Stake,
): string | undefined {
  const { atMs, ranks, pods } = stake;
  const sinceMs = atMs - facts.lagMs - REACTION_MS;
  const isAbove = (path: string): boolean => ranks.some(({ role }) => isWithin(role, path));
  const specs = quotas.possible(sinceMs);
  // A guarantee that loses its room on one node takes that of another.
  const nodes = (!specs.some(hasGuarantee) && stake.nodes) || facts.nodeNames;
  const sharesQuota = (path: string | undefined): boolean =>
    specs.some(({ role }) => isAbove(role) && isWithin(path, role));
  const concerns = ({ plural, type, object }: Edit): boolean => {
    const { spec } = object as QuotaObject;
    if (plural === 'roles') return isAbove((object as RoleObject).spec.path);
    if (plural === 'quotas')
      return (
        isAbove(spec.role) || specs.some((quota) => quota.role === spec.role && hasGuarantee(quota))
      );
    if (plural === 'reservations')
      return (
        sharesQuota(spec.role) ||
        nodes.some((node) =>
          reservations.possibleOn(node, sinceMs).some(({ name }) => name === object.metadata.name),
        )
      );
    if (plural !== 'poddisruptionbudgets' || type === 'deleted') return false;
    const matchLabels = { ...(object as BudgetObject).spec.selector.matchLabels };
    return pods.some(({ pod }) => matches(matchLabels, pod.metadata.labels ?? {}));
  };
  // The first operator reads the settings that exist before it places anything.
  const edit = facts.edits.find((one) => one.atMs > Math.max(0, sinceMs) && concerns(one));
  if (edit !== undefined) return `its ${edit.plural} changed`;
  if (nodes.some((node) => facts.hasChanged(node, sinceMs, 'for the worse')))
    return 'its node changed';
  const arrivals = facts.pods.filter(
    ({ placed, node, role }) =>
      placed && placed.atMs >= atMs - facts.lagMs && (nodes.includes(node) || sharesQuota(role)),
  );
  if (arrivals.some(({ placed }) => !isOperator(placed?.by ?? '')))
    return 'another scheduler took room';
  const isSenior = (record: PodRecord): boolean =>
    !stake.ignores?.includes(record.owner) &&
    (record.placed?.atMs ?? 0) >= atMs &&
    ranksOf(facts, record, atMs).some((rank) => ranks.some((own) => outranks(rank, own)));
  return arrivals.some(isSenior) ? 'more important work took room' : undefined;
}
