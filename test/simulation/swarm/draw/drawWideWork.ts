import type { Action } from '../story.ts';
import { type Author, REST, wait } from './author.ts';
import { drawJob, gangOf } from './work.ts';

/** These differ, so that the cluster does not become empty by itself. */
const RUN_SECONDS = [19, 23, 29];
/** A backlog fills the cluster this many times. It outlasts the wait that the judges allow. */
const GENERATIONS = 6;
const BATCH = { tier: 'preemptible', priority: 0, isAdhoc: true } as const;

/** The units of a task of the backlog, and of a task of the wide work. */
interface Sizes {
  readonly short?: number;
  readonly wide?: number;
}

/** Draws a gang, or on a single node perhaps one task, that needs most of these nodes. */
function drawWide(author: Author, role: string, units: readonly number[], wide?: number): Action {
  const [largest = 1] = units;
  const size = wide ?? author.pick(units.length === 1 ? [1, largest - 1, largest] : [1, largest]);
  const places = units.length * Math.floor(largest / size);
  const minCount = Math.ceil(places * author.pick([0.6, 0.75, 0.75, 1]));
  return drawJob(author, 'large', size, {
    ...BATCH,
    ...(author.chance(0.85) ? { runSeconds: author.pick([25, 45]) } : { isAdhoc: false }),
    role,
    instances: minCount + author.pick([0, 0, 1]),
    spec: minCount > 1 ? gangOf(author, minCount) : {},
  });
}

/** Work that is larger than its share arrives beside the backlogs of other roles. Assumes: the nodes are equal. */
export function drawWideWork(author: Author, sizes: Sizes = {}): Action[] {
  const { tree, early, nodes, unit, capacity } = author;
  const role = author.pick(tree.filter((other) => other !== early));
  const others = tree.filter((other) => other !== role);
  const size = sizes.short ?? (capacity > 4 ? 2 : 1);
  const slots = Math.min(4, capacity / size);
  const short = (instances: number, runSeconds: number) =>
    drawJob(author, 'small', size, {
      ...BATCH,
      role: author.pick([early, early, ...others]),
      instances,
      runSeconds,
      spec: {},
    });
  const first = RUN_SECONDS.slice(0, slots - 1).map((seconds) => short(1, seconds - 12));
  const backlog = RUN_SECONDS.slice(1).map((seconds) => short((slots * GENERATIONS) / 2, seconds));
  // A gang runs in one pool, and the first node is in the one that most work wants. With moves, two are.
  const units = nodes
    .slice(0, !author.has('moves') && author.has('pools', 0.7) ? 1 : 4)
    .flatMap((node) => node[unit] ?? []);
  return [
    ...first,
    wait(1),
    ...backlog,
    wait(4),
    drawWide(author, role, units, sizes.wide),
    ...author.some([0, 0, 1], () => [drawWide(author, author.pick([role, role, ...tree]), units)]),
    // The contest meets a burst that accumulates, runs or is over.
    author.has('haste', 0.6) ? wait(author.pick([40, 70])) : REST,
  ];
}
