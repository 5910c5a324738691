import type { Rng } from '../../../../common/ports/rng.ts';
import { TOLERANT_UPDATE } from '../../jobs.ts';
import { StoryAuthor } from '../../storyAuthor.ts';
import type { Change, JobPlan } from '../../untidy/changes.ts';
import { sum } from '../../untidy/cluster.ts';
import { appOf, GANG_TIMEOUT_SECONDS } from './gangController.ts';
import { type Action, type GangPlan, OWNER_KINDS, RACK, type Step, type Story } from './story.ts';

const ROLES = ['a', 'b'];
const NODE_GPUS = 4;
/** Tells the nodes with GPUs from the one without. */
const TYPE = 'example.com/type';
const UPDATE = { watchSeconds: 0, maxSurge: 1, ...TOLERANT_UPDATE };
const GANG = { minCount: 2, timeoutSeconds: GANG_TIMEOUT_SECONDS };

/** Draws GPU nodes that small tasks fragment, then large tasks and gangs, and a few mishaps. */
export function drawStory(rng: Rng): Story {
  return new Author(rng).story();
}

class Author extends StoryAuthor {
  readonly #hasCpuNode = this.chance(0.3);
  readonly #hasPools = this.chance(0.25);
  readonly #small: JobPlan[] = [];
  readonly #large: JobPlan[] = [];
  readonly #gangs: GangPlan[] = [];

  story(): Story {
    const steps = this.#fragmentation();
    const broken = this.some(this.chance(0.06) ? [1] : [0], () => this.pick(this.#small).name);
    steps.push(
      this.#step([
        ...broken.map((app): Action => ({ kind: 'break', app })),
        ...this.some([1, 1, 2], () => this.#arrival()),
      ]),
    );
    const interruptions = this.some([0, 0, 1], () => ({
      at: this.pick(['a move begins', 'a move begins', 'a moved task stops', 'a gang starts']),
      afterMs: this.pick([0, 300, 1500]),
      action: this.chance(0.4) ? ({ kind: 'killOperator' } as const) : this.#mishap(),
    }));
    const later = () => this.#step([this.chance(0.5) ? this.#arrival() : this.#mishap()]);
    steps.push(...this.some([0, 1, 1, 2], later), { actions: [] });
    const reclaim = this.pick(['Never', 'Never', 'Guarantee', 'FairShare']);
    const policy = { reclaim, afterSeconds: 2, minRunSeconds: 0 };
    return { policy, hasLevels: this.chance(0.5), steps, interruptions };
  }

  #step(actions: readonly Action[]): Step {
    return { actions, ...(this.chance(0.25) && { seconds: this.pick([2, 4]) }) };
  }

  /** Foreign Pods leave a few GPUs of each node to the small tasks, and then go. */
  #fragmentation(): Step[] {
    const nodes = this.some([2, 3, 3, 4, 4], () => this.#node('gpu'));
    const blockers = nodes.map(({ name: node }, at) => ({
      kind: 'foreignPod' as const,
      name: `blocker-${at + 1}`,
      node,
      cpus: 1,
      gpus: NODE_GPUS - this.pick(at === 0 ? [1, 2] : [0, 1, 1, 1, 2]),
      stopSeconds: 0,
    }));
    const actions: Action[] = [...nodes, ...this.#settings(), ...blockers];
    const gaps = sum(blockers, ({ gpus }) => NODE_GPUS - gpus);
    const left = () => gaps - sum(this.#small, ({ instances }) => instances);
    while (left() > 0) actions.push(...this.#smallJob(Math.min(left(), this.pick([2, 2, 3, 4]))));
    const ends = blockers.map(({ name }): Action => ({ kind: 'delete', of: 'pod', name }));
    return [
      { actions, seconds: 4 },
      { actions: ends, seconds: 2 },
    ];
  }

  #node(type: 'gpu' | 'cpu'): Change {
    const node = {
      name: `node-${this.nodes.length + 1}`,
      cpus: 8,
      labels: { [TYPE]: type, [RACK]: this.pick(['r1', 'r1', 'r2']) },
      ...(type === 'gpu' && { gpus: NODE_GPUS }),
    };
    this.nodes.push(node);
    return { kind: 'node', ...node };
  }

  #settings(): readonly Change[] {
    const create = (of: 'role' | 'pool' | 'quota', name: string, spec: object): Change => ({
      kind: 'create',
      of,
      name,
      spec,
    });
    const limits = { gpus: this.pick([4, 6, 9]) };
    const quota = this.pick([
      { guarantees: { gpus: NODE_GPUS } },
      this.#hasPools ? { pools: [{ name: 'first', limits }] } : { limits },
    ]);
    const selector = this.pick<object>([{ [RACK]: 'r1' }, { [TYPE]: 'gpu' }]);
    return [
      ...(this.#hasCpuNode ? [this.#node('cpu')] : []),
      ...ROLES.map((path) => create('role', path, { path })),
      ...(this.#hasPools ? [create('pool', 'first', { selector, order: -1 })] : []),
      ...(this.chance(0.3) ? [create('quota', 'b', { role: 'b', ...quota })] : []),
    ];
  }

  #smallJob(instances: number): readonly Change[] {
    const isAdhoc = this.chance(0.3);
    const isGang = instances > 1 && this.chance(0.1);
    const minAvailable = instances - this.pick([0, 1, 1, 1]);
    const name = `${isAdhoc ? 'batch' : 'web'}${this.#small.length + 1}`;
    const movable = isAdhoc || isGang;
    const job: JobPlan = {
      name,
      role: this.pick(['a', ...ROLES]),
      instances,
      cpus: 1,
      gpus: 1,
      ...(isAdhoc ? { isAdhoc } : minAvailable > 0 && { minAvailable }),
      ...(this.chance(0.4) && { isGuest: true }),
      ...(this.chance(0.3) && { tier: 'production' }),
      spec: {
        ...(!isAdhoc && { update: UPDATE }),
        ...(isGang && { gang: GANG }),
        ...(this.chance(movable ? 0.6 : 0.1) && { movable }),
      },
    };
    this.#small.push(job);
    const spec = { minAvailable, selector: { matchLabels: { app: name } } };
    const budget: Change = { kind: 'create', of: 'budget', name, spec };
    return [{ kind: 'job', ...job }, ...(job.isGuest && job.minAvailable ? [budget] : [])];
  }

  #arrival(): Action {
    if (this.chance(0.55)) return { kind: 'gang', plan: this.#gang() };
    const instances = this.pick([1, 1, 2]);
    const job: JobPlan = {
      name: `large${this.#large.length + 1}`,
      role: this.pick(['b', ...ROLES]),
      instances,
      cpus: 2,
      gpus: NODE_GPUS,
      ...(this.chance(0.6) && { isAdhoc: true }),
      ...(this.chance(0.35) && { isGuest: true }),
      ...(this.chance(0.2) && { tier: 'production' }),
      ...(instances > 1 && this.chance(0.4) && { spec: { gang: GANG } }),
    };
    this.#large.push(job);
    return { kind: 'job', ...job };
  }

  #gang(): GangPlan {
    const kind = this.pick(['labels', 'kueue', 'children', ...OWNER_KINDS]);
    const minCount = this.pick([1, 2, 2]);
    const isElastic = ['labels', 'children', 'RayCluster'].includes(kind) && this.chance(0.6);
    const isLate =
      kind === 'children' || (['JobSet', 'LeaderWorkerSet'].includes(kind) && this.chance(0.6));
    const plan: GangPlan = {
      kind,
      name: `${kind.toLowerCase()}${this.#gangs.length + 1}`,
      role: this.pick(['b', ...ROLES]),
      head: {
        name: 'head',
        count: 1,
        minCount: 1,
        cpus: this.pick([1, 1, 6]),
        ...(this.#hasCpuNode && kind !== 'children' && this.chance(0.6)
          ? { nodeSelector: { [TYPE]: 'cpu' } }
          : this.chance(0.3) && { gpus: 1 }),
        ...(kind === 'MPIJob' && this.chance(0.6) && { isLate: true }),
      },
      worker: {
        name: 'worker',
        count: minCount + (isElastic ? this.pick([1, 2]) : 0),
        minCount,
        cpus: 2,
        gpus: this.pick([2, 3, NODE_GPUS, NODE_GPUS]),
        ...(kind !== 'children' && this.chance(0.3) && { nodeSelector: { [TYPE]: 'gpu' } }),
        ...(isLate && { isLate }),
      },
      ...(this.chance(0.15) && { tier: 'production' }),
      ...(this.chance(0.2) && { needsOneRack: true }),
      ...(this.chance(0.15) && { isMovable: true }),
    };
    this.#gangs.push(plan);
    return plan;
  }

  #mishap(): Action {
    const { name, isAdhoc } = this.pick(this.#small);
    const gone = this.pick<Pick<JobPlan, 'name' | 'isAdhoc'>>([...this.#large, ...this.#gangs]);
    const parts = this.#gangs.flatMap((plan) => [appOf(plan, plan.head), appOf(plan, plan.worker)]);
    return this.pick<Action>([
      isAdhoc ? { kind: 'delete', of: 'adhoc', name } : { kind: 'restart', name },
      { kind: 'delete', of: gone.isAdhoc ? 'adhoc' : 'service', name: gone.name },
      ...(isAdhoc && parts.length === 0
        ? []
        : [{ kind: 'crash' as const, app: this.pick(isAdhoc ? parts : [name, ...parts]) }]),
    ]);
  }
}
