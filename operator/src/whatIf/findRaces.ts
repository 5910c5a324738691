/**
 * `kubectl apply` creates objects one after another, and controllers create their Pods a moment
 * later. So the workloads of a manifest may reach the scheduler together, or in any order. That does
 * not matter if all fit, or if their ranks decide: a task of a higher priority that comes late evicts
 * the task that took its room. It does matter if two Deployments of one rank each want the last two
 * CPUs. This file finds such workloads by playing other orders, and comparing the outcomes.
 */

import { fits } from '../../../common/model/resources.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { ruleFor } from '../sharing/rank.ts';
import { headOf } from './lines.ts';
import { Rehearsal, roomOf, type Setting } from './rehearsal.ts';
import { preemptionDelayMs } from './turnOrder.ts';
import type { Line } from './types.ts';

/** An order costs about one visit of every agent for each line. */
const ORDERS = { fewest: 2, most: 24, visits: 200_000 } as const;
const MAX_REPLAYS = 3;

/** A line that would evict tasks which another line of the manifest has started in free room. */
type Eviction = readonly [evictor: Line, evicted: Line];

/** A higher rank is not enough: Pods that are never preempted keep their room if they come first. */
const mayEvict = (line: Line, other: Line): boolean =>
  ruleFor(headOf(line), headOf(other)) !== undefined &&
  !other.subjects.some(({ isNeverPreempted }) => isNeverPreempted);

/**
 * Plays waves of arrivals to their end. A rehearsal cannot evict the manifest's own tasks. So if a
 * line stays short of room beside lines that it could evict, these are moved behind it, which starts
 * as many tasks, and all is played again. `evictions` collects such pairs.
 */
export function* settle(
  setting: Setting,
  arrivals: readonly (readonly Line[])[],
  evictions: Eviction[] = [],
): Generator<void, Rehearsal> {
  let waves = arrivals;
  for (let replays = 0; ; replays += 1) {
    const rehearsal = new Rehearsal(setting);
    for (const wave of waves) yield* rehearsal.arrive(wave);
    const reordered =
      replays < MAX_REPLAYS && withEvictorsFirst(setting, rehearsal, waves, evictions);
    if (!reordered) return rehearsal;
    waves = reordered;
  }
}

function withEvictorsFirst(
  { cluster }: Setting,
  rehearsal: Rehearsal,
  arrivals: readonly (readonly Line[])[],
  evictions: Eviction[],
): readonly (readonly Line[])[] | undefined {
  let waves = arrivals;
  for (const line of arrivals.flat()) {
    const isShort = rehearsal.servedOf(line) < line.tasks.length;
    if (!isShort || preemptionDelayMs(cluster, headOf(line)) === undefined) continue;
    const couldEvict = (other: Line): boolean =>
      rehearsal.servedOf(other) > 0 && mayEvict(line, other);
    const after = waves.findIndex((wave) => wave.includes(line)) + 1;
    const ahead = waves.slice(0, after);
    const evicted = ahead.flat().filter(couldEvict);
    if (evicted.length === 0) continue;
    for (const other of evicted)
      if (roomOf(rehearsal.outcomeOf(other)) > 0) evictions.push([line, other]);
    waves = [
      ...ahead.map((wave) => wave.filter((each) => !couldEvict(each))),
      ...ahead.map((wave) => wave.filter(couldEvict)),
      ...waves.slice(after),
    ].filter((wave) => wave.length > 0);
  }
  return waves === arrivals ? undefined : waves;
}

/** Returns the lines whose starts or victims differ from `expected` in another order of arrival. */
export function* findRaces(
  setting: Setting,
  lines: readonly Line[],
  expected: Rehearsal,
): Generator<void, ReadonlySet<Line>> {
  const racing = new Set<Line>();
  if (lines.length < 2) return racing;
  const affordable = ORDERS.visits / (lines.length * setting.gathered.snapshot.agents.length);
  const count = Math.min(ORDERS.most, Math.max(ORDERS.fewest, Math.floor(affordable)));
  const evictions: Eviction[] = [];
  for (const order of ordersOf(lines, count)) {
    const other = yield* settle(
      setting,
      order.map((line) => [line]),
      evictions,
    );
    for (const line of lines)
      if (
        other.servedOf(line) !== expected.servedOf(line) ||
        other.victimsOf(line).length !== expected.victimsOf(line).length
      )
        racing.add(line);
  }
  // If both evict other tasks too, the order decides for which of them these are stopped.
  for (const pair of evictions)
    if (pair.every((line) => expected.victimsOf(line).length > 0))
      for (const line of pair) racing.add(line);
  const evicted = new Set(evictions.map(([, line]) => line));
  // An evicted task leaves a hole that no rehearsal shows. A larger task with no room to spare may
  // then find the free room too scattered. So may the evictor and the evicted line, if a third line
  // has filled the gaps.
  const hasThird = lines.length > 2;
  for (const line of lines) {
    const isLarger = (other: Line) => !fits(headOf(line).resources, headOf(other).resources);
    const mayLoseRoom =
      (hasThird && evicted.has(line)) ||
      [...evicted].some((other) => isLarger(other) && (hasThird || !mayEvict(line, other)));
    if (mayLoseRoom && roomOf(expected.outcomeOf(line)) > 0 && !expected.hasSpareRoom(line))
      racing.add(line);
    yield;
  }
  return racing;
}

/** Returns the manifest's order, its reverse, and random others: all of them, if there are few. */
function ordersOf(lines: readonly Line[], count: number): (readonly Line[])[] {
  const rng = createSeededRng('what-if');
  const positions = [...lines.keys()];
  const orders = new Map([positions, positions.toReversed()].map((each) => [each.join(), each]));
  for (let draws = 0; orders.size < count && draws < 10 * count; draws += 1) {
    const drawn = positions.map((at) => [rng.next(), at] as const).sort(([a], [b]) => a - b);
    const order = drawn.map(([, at]) => at);
    orders.set(order.join(), order);
  }
  return Array.from(orders.values(), (order) => order.map((at) => lines[at] as Line));
}
