import type { Rng } from '../../../../common/ports/rng.ts';
import type { Change, JobPlan, NodePlan } from '../../model/changes.ts';
import { sum } from '../../model/facts/amounts.ts';
import type { GangPlan } from '../../training/story/gangPlan.ts';
import type { Moment } from '../moments.ts';
import type { Action, Event } from '../story.ts';
import type { Feature, Preset } from './features.ts';

/** The roles that have jobs. Their ancestors exist too. */
const TREES = [
  ['a', 'b'],
  ['a', 'b', 'c'],
  ['a/x', 'a/y'],
  ['a/x', 'a/y', 'b'],
  ['a', 'a/x', 'a/y', 'b'],
  ['a/x/p', 'a/x/q', 'a/y', 'b'],
] as const;

/** A row of a table: the features that it needs, its weight, and what it draws. */
export type Row<T = Action> = readonly [
  readonly Feature[],
  number,
  (author: Author) => readonly T[],
];

export const REST: Action = { kind: 'rest' };
export const wait = (seconds: number, until?: Moment): Action => ({
  kind: 'wait',
  seconds,
  ...(until && { until }),
});

/** The random choices of one story, and what it has drawn so far. */
export class Author {
  readonly rng: Rng;
  readonly on: ReadonlySet<Feature>;
  readonly tree: readonly string[];
  /** The roles of `tree`, and their ancestors. */
  readonly roles: readonly string[];
  /** The role that comes first, and takes most of the cluster. */
  readonly early: string;
  /** The contended resource. */
  readonly unit: 'cpus' | 'gpus';
  readonly nodes: NodePlan[] = [];
  readonly jobs: JobPlan[] = [];
  readonly gangs: GangPlan[] = [];
  /** The names of all jobs and foreign Pods. */
  readonly apps: string[] = [];
  /** The names of the Pools, and the roles with a Quota, that exist. */
  readonly pools = new Set<string>();
  readonly limited = new Set<string>();
  /** Events that undo earlier ones. */
  readonly undo: Event[] = [];
  /** Numbers have two digits, so that no name begins with another. */
  #names = 10;

  constructor(rng: Rng, preset: Preset) {
    this.rng = rng;
    const drawn = Object.entries(preset).filter(([, chance]) => this.chance(chance));
    this.on = new Set(drawn.map(([name]) => name as Feature));
    this.tree = this.pick(TREES);
    this.roles = [
      ...new Set(
        this.tree.flatMap((path) => [1, 2, 3].map((depth) => path.split('/', depth).join('/'))),
      ),
    ];
    this.early = this.pick(this.tree);
    this.unit = this.has('gpus') ? 'gpus' : 'cpus';
  }

  /** The units of all nodes. */
  get capacity(): number {
    return sum(this.nodes, (node) => node[this.unit]);
  }

  /** Returns the units that the jobs so far ask for, in a role or in all. */
  demand(role = ''): number {
    return sum(this.jobs, (job) =>
      job.role.startsWith(role) && job.tier !== 'revocable'
        ? (job[this.unit] ?? 0) * job.instances
        : 0,
    );
  }

  chance(probability: number): boolean {
    return this.rng.next() < probability;
  }

  /** True with this probability if the feature is on. */
  has(feature: Feature, probability = 1): boolean {
    return this.on.has(feature) && this.chance(probability);
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.rng.int(choices.length)] as T;
  }

  /** Picks one of the counts, and draws that many times. */
  some<T>(counts: readonly number[], draw: (author: Author) => readonly T[]): T[] {
    return Array.from({ length: this.pick(counts) }, () => draw(this)).flat();
  }

  /** Draws from one of the rows whose features are on. Tries others if it has nothing to draw. */
  oneOf<T>(table: readonly Row<T>[]): readonly T[] {
    const rows = table.flatMap((row) =>
      row[0].every((name) => this.on.has(name)) ? Array<Row<T>>(row[1]).fill(row) : [],
    );
    if (rows.length === 0) return [];
    const row = this.pick(rows);
    const drawn = row[2](this);
    return drawn.length > 0 ? drawn : this.oneOf(table.filter((other) => other !== row));
  }

  name(stem: string): string {
    this.#names += 1;
    return `${stem}${this.#names}`;
  }

  /** Creates an object that a later event may delete. */
  create(of: 'reservation' | 'budget', name: string, spec: object): Change {
    this.undo.push({ kind: 'delete', of, name });
    return { kind: 'create', of, name, spec };
  }
}
