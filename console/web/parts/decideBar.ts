import type { NodeFigures } from '../../../common/model/nodeFigures.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { type Usage, usedOf } from '../../resources.ts';
import { amountText, resourceName } from '../../words/amounts.ts';

/** Amounts of one resource; `used` is part of `allocated`. */
export interface BarAmounts {
  readonly total: number;
  readonly used?: number | undefined;
  /** Held by the tasks that `used` leaves out. */
  readonly unmeasured?: number | undefined;
  readonly allocated: number;
  /** Requested by Pods outside every role, beside `allocated`. */
  readonly outside?: number | undefined;
  readonly unavailable?: number | undefined;
  readonly offered?: number | undefined;
  readonly guaranteed?: number | undefined;
  readonly limit?: number | undefined;
}

interface Holder extends Usage {
  readonly offered?: Resources;
  readonly figures?: NodeFigures | undefined;
  readonly guaranteed?: Resources;
}

/** The amounts of a job, a role or an agent. */
export const barAmounts = (row: Holder, resource: string): Omit<BarAmounts, 'total'> => ({
  used: usedOf(row, resource),
  unmeasured: row.unmeasured?.[resource],
  allocated: row.allocated[resource] ?? 0,
  outside: row.figures?.outside[resource],
  unavailable: row.figures?.unavailable[resource],
  offered: row.offered?.[resource],
  guaranteed: row.guaranteed?.[resource],
});

export interface BarParts {
  readonly used: number;
  /** Allocated, and measured as not used. */
  readonly held: number;
  readonly unmeasured: number;
  readonly offered: number;
  readonly outside?: number;
  readonly unavailable?: number;
  readonly guarantee?: number;
  readonly limit?: number;
}

/**
 * Computes a bar's segments and marks as percentages of its length. Segments are clipped at the end
 * of the bar, and marks past the end are omitted.
 */
export function decideBar(amounts: BarAmounts): BarParts {
  const { total, allocated, offered = 0, guaranteed = 0, limit } = amounts;
  if (total <= 0) return { used: 0, held: 0, unmeasured: 0, offered: 0 };
  const part = (amount: number): number => (100 * Math.max(0, amount)) / total;
  const used = Math.min(100, part(Math.min(amounts.used ?? 0, allocated)));
  const rest = Math.min(100, part(allocated)) - used;
  const unmeasured =
    amounts.used === undefined ? rest : Math.min(rest, part(amounts.unmeasured ?? 0));
  const shownOffered = Math.min(100 - used - rest, part(offered));
  return {
    used,
    held: rest - unmeasured,
    unmeasured,
    offered: shownOffered,
    ...(amounts.outside ? { outside: Math.min(100 - used - rest, part(amounts.outside)) } : {}),
    ...(amounts.unavailable ? { unavailable: part(amounts.unavailable) } : {}),
    ...(guaranteed > 0 && guaranteed <= total ? { guarantee: part(guaranteed) } : {}),
    ...(limit !== undefined && limit <= total ? { limit: part(limit) } : {}),
  };
}

/** The bar as text, for screen readers. */
export function barText(resource: string, amounts: BarAmounts): string {
  const text = (amount: number): string => amountText(resource, amount);
  return [
    `${resourceName(resource)}: ${text(amounts.allocated)} of ${text(amounts.total)} allocated`,
    amounts.used === undefined ? 'use not measured' : `${text(amounts.used)} used`,
    ...(amounts.used === undefined || amounts.unmeasured === undefined
      ? []
      : [`use of ${text(amounts.unmeasured)} not measured`]),
    ...(amounts.outside ? [`${text(amounts.outside)} requested outside roles`] : []),
    ...(['offered', 'unavailable', 'guaranteed'] as const).flatMap((name) =>
      amounts[name] ? `${text(amounts[name])} ${name}` : [],
    ),
    ...(amounts.limit === undefined ? [] : [`limit ${text(amounts.limit)}`]),
  ].join(', ');
}
