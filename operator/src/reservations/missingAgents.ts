/**
 * What a reservation does when one of its agents disappears. Nobody knows yet whether the node is
 * being repaired or replaced. If the reservation only waited, other roles would fill the new node. If
 * it only moved, they would fill the repaired node, which may have the role's data. So it takes a
 * substitute as soon as there is one, and goes back if the node returns within `KEEP_MISSING_MS`.
 */

import { isoTime, parseTime } from '../../../common/model/timestamps.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { KEEP_MISSING_MS, type MissingAgent } from './binding.ts';

interface Cluster {
  readonly agents: { has(name: string): boolean };
  readonly nowMs: number;
}

/** Maximum number of missing agents listed in a status. */
const MAX_MISSING = 1_000;

export const missingInStatus = (missing: readonly MissingAgent[]) =>
  missing
    .slice(0, MAX_MISSING)
    .map(({ sinceMs, ...names }) => ({ ...names, since: isoTime(sinceMs) }));

/** Returns the missing agents that have a substitute, and whose time has not run out. */
export function substitutedIn({ status }: ReservationObject, nowMs: number) {
  return (status?.missing ?? []).flatMap(({ name, since, substitute }) =>
    substitute !== undefined && nowMs - parseTime(since) < KEEP_MISSING_MS
      ? [{ name, sinceMs: parseTime(since), substitute }]
      : [],
  );
}

/** Puts an agent back in the place of its substitute, if it has returned or the substitute is gone too. */
export function withReturnedAgents(
  reservation: ReservationObject,
  { agents, nowMs }: Cluster,
): ReservationObject {
  const { status } = reservation;
  if (status?.agents === undefined || !status.missing?.length) return reservation;
  const back = substitutedIn(reservation, nowMs).filter(
    ({ name, substitute }) => agents.has(name) || !agents.has(substitute),
  );
  if (back.length === 0) return reservation;
  const former = new Map(back.map(({ name, substitute }) => [substitute, name]));
  const names = status.agents.map((name) => former.get(name) ?? name);
  return { ...reservation, status: { ...status, agents: names } };
}

/** Splits the agents of the previous binding into present agents and missing agents that may come back. */
export function formerAgents(
  { spec, status }: ReservationObject,
  { agents, nowMs }: Cluster,
): { readonly present: ReadonlySet<string>; readonly missing: readonly MissingAgent[] } {
  const present = new Set<string>();
  const missing: MissingAgent[] = [];
  for (const name of status?.agents ?? []) {
    if (spec.agent !== undefined && spec.agent !== name) continue;
    if (agents.has(name)) {
      present.add(name);
      continue;
    }
    const since = status?.missing?.find((entry) => entry.name === name)?.since;
    const sinceMs = since === undefined ? nowMs : parseTime(since);
    if (nowMs - sinceMs < KEEP_MISSING_MS) missing.push({ name, sinceMs });
  }
  return { present, missing };
}

/** Leaves `vacant` of the missing agents in the binding, and gives each of the others an `added` agent. */
export const withSubstitutes = (
  missing: readonly MissingAgent[],
  vacant: number,
  added: readonly string[],
): readonly MissingAgent[] =>
  missing.flatMap((agent, at) => {
    if (at < vacant) return agent;
    const substitute = added[at - vacant];
    return substitute === undefined ? [] : { ...agent, substitute };
  });
