import type { Rng } from '../../../common/ports/rng.ts';
import { objectName, StoryAuthor } from '../storyAuthor.ts';
import {
  type Change,
  type JobPlan,
  type NodePlan,
  type PodPlan,
  type Step,
  type Story,
  TOPOLOGY,
  taintsFor,
} from './changes.ts';

const ROLE_PATHS = ['eng', 'eng/web', 'eng/batch', 'ops'] as const;
const JOB_ROLES = ['eng/web', 'eng/web', 'eng/batch', 'eng/batch', 'ops', 'ops', 'eng'] as const;
const TAINTS = ['gpu', 'dedicated'] as const;
/** The reference tries 2^n sets of victims, so the first jobs have few instances. */
const MAX_FIRST_INSTANCES = 8;

/**
 * Draws a small cluster, jobs that roughly fill it, and a few changes. Each seed has only some
 * kinds of untidiness: with all kinds together, hardly any task could run.
 */
export function drawStory(rng: Rng): Story {
  return new Author(rng).story();
}

const FEATURES = [
  'limits',
  'guarantees',
  'reservations',
  'taints',
  'gpus',
  'budgets',
  'podRules',
  'foreignPods',
  'stuckPods',
  'closedNodes',
] as const;
type Feature = (typeof FEATURES)[number];

class Author extends StoryAuthor {
  readonly #features: ReadonlySet<Feature>;
  readonly #jobs: JobPlan[] = [];
  readonly #foreignPods: string[] = [];
  /** Changes that undo earlier ones. A later step may pick one of them. */
  readonly #undo: Change[] = [];
  readonly #quotaRoles = new Set<string>();
  #names = 0;

  constructor(rng: Rng) {
    super(rng);
    this.#features = new Set(FEATURES.filter(() => this.chance(0.4)));
  }

  story(): Story {
    const setting = [
      ...this.#times(2 + this.rng.int(3), () => this.#node()),
      ...ROLE_PATHS.map((path) => this.#role(path)),
      ...this.#times(1 + this.rng.int(2), () => this.#quota()),
      ...this.#times(1 + this.rng.int(2), () => this.#reservation()),
      ...this.#times(1 + this.rng.int(2), () => this.#foreignPod()),
    ];
    const filling = [...this.#fillers(), ...this.#times(1 + this.rng.int(2), () => this.#budget())];
    const later = [
      ...this.#times(this.rng.int(2), () => [this.#disturbance()]),
      this.#times(this.pick([1, 1, 2]), () => this.#urgentJob()),
      ...this.#times(this.rng.int(3), () => [this.#disturbance()]),
    ];
    return [{ changes: setting }, { changes: filling }, ...later.map((list) => this.#step(list))];
  }

  #has(feature: Feature, probability = 1): boolean {
    return this.#features.has(feature) && this.chance(probability);
  }

  #times<T>(count: number, draw: () => readonly T[]): T[] {
    return Array.from({ length: count }, draw).flat();
  }

  #name(prefix: string): string {
    this.#names += 1;
    return `${prefix}${this.#names}`;
  }

  #step(changes: readonly Change[]): Step {
    if (!this.chance(0.15)) return { changes };
    const kind = this.pick(['killOperator', 'killOperator', 'cordonAgent'] as const);
    return { changes, interruption: { kind, at: this.pick(['record', 'eviction'] as const) } };
  }

  #node(): Change[] {
    const hasGpus = this.#has('gpus', 0.5);
    const node: NodePlan = {
      name: `node-${this.nodes.length + 1}`,
      cpus: this.pick([2, 2, 3, 4]),
      zone: this.pick(['a', 'b']),
      ...(hasGpus && { gpus: this.pick([1, 2, 4]) }),
      ...(this.#has('taints', hasGpus ? 0.7 : 0.3) && { taint: hasGpus ? 'gpu' : 'dedicated' }),
    };
    this.nodes.push(node);
    return [{ kind: 'node', ...node }];
  }

  #role(path: string): Change {
    const preemption = this.chance(0.02) && { preemption: { enabled: false } };
    const spec = { path, weight: this.pick([1, 1, 2, 3]), ...preemption };
    return { kind: 'create', of: 'role', name: objectName(path), spec };
  }

  #quota(): Change[] {
    const role = this.pick(ROLE_PATHS);
    const resource = this.#has('gpus', 0.4) ? 'gpus' : 'cpus';
    const low = 1 + this.rng.int(resource === 'gpus' ? 2 : 3);
    const tier = this.pick(['production', 'preemptible']);
    const amounts = {
      ...(this.#has('guarantees', 0.8) && { guarantees: { [resource]: low } }),
      ...(this.#has('limits', 0.8) && { limits: { [resource]: low + this.rng.int(3) } }),
      ...(this.#has('limits', 0.3) && { tierLimits: [{ tier, limits: { [resource]: low } }] }),
    };
    if (Object.keys(amounts).length === 0 || this.#quotaRoles.has(role)) return [];
    this.#quotaRoles.add(role);
    return this.#create('quota', objectName(role), { role, ...amounts, force: this.chance(0.7) });
  }

  #create(of: 'quota' | 'reservation' | 'budget', name: string, spec: object): Change[] {
    this.#undo.push({ kind: 'delete', of, name });
    return [{ kind: 'create', of, name, spec }];
  }

  #reservation(): Change[] {
    if (!this.#has('reservations')) return [];
    const [name, role] = [this.#name('kept'), this.pick(['eng', ...ROLE_PATHS])];
    const { name: agent, zone } = this.pick(this.nodes);
    const where = this.chance(0.8) ? { agent } : { selector: { [TOPOLOGY.zone]: zone }, count: 2 };
    const resources = { cpus: this.pick([1, 2, 2]), ...(this.chance(0.5) && { mem: '1Gi' }) };
    const parent = this.#create('reservation', name, { role, resources, ...where });
    if (role !== 'eng' || !this.chance(0.25)) return parent;
    const refined = { role: 'eng/web', parent: name, resources: { cpus: 1 }, ...where };
    return [...parent, ...this.#create('reservation', this.#name('kept'), refined)];
  }

  #podRules(name: string): Partial<PodPlan> {
    if (!this.#has('podRules', 0.6)) return {};
    const apps = [name, ...this.#jobs.map((job) => job.name), ...this.#foreignPods];
    const term = { app: this.pick(apps), per: this.pick(['host', 'host', 'zone'] as const) };
    return this.pick([{ avoids: term }, { avoids: term }, { near: term }, { hostPort: 8080 }]);
  }

  #foreignPod(): Change[] {
    if (!this.#has('foreignPods')) return [];
    const name = this.#name('foreign');
    const { near: _near, ...rules } = this.#podRules(name);
    const stuck = this.#has('stuckPods', 0.6) && { neverStops: true };
    const plan = { name, cpus: this.pick([0.5, 1, 1.5]), ...rules, ...stuck };
    this.#foreignPods.push(name);
    this.#undo.push({ kind: 'delete', of: 'pod', name });
    return [{ kind: 'foreignPod', ...plan, node: this.pick(this.nodes).name }];
  }

  #job(prefix: string, size: Pick<JobPlan, 'cpus' | 'instances' | 'tier'>): Change {
    const name = this.#name(prefix);
    const job: JobPlan = {
      name,
      role: this.pick(JOB_ROLES),
      ...size,
      ...(this.chance(0.4) && { priority: this.pick([1, 5, 9]) }),
      ...(this.chance(0.15) && { memGi: this.pick([1, 2, 3]) }),
      ...(this.#has('gpus', 0.35) && { gpus: this.pick([1, 1, 2]) }),
      ...(this.#has('taints', 0.5) && { tolerates: this.pick([TAINTS, ['gpu'], ['dedicated']]) }),
      ...(this.#has('budgets', 0.4) && { team: 'blue' }),
      ...(this.#has('podRules', 0.25) && { onePer: this.pick(['host', 'zone'] as const) }),
      ...(this.#has('stuckPods', 0.3) && { neverStops: true }),
      ...this.#podRules(name),
      ...this.pick([{}, {}, {}, { isAdhoc: true }, { minAvailable: size.instances - 1 }]),
    };
    this.#jobs.push(job);
    return { kind: 'job', ...job };
  }

  #fillers(): Change[] {
    const changes: Change[] = [];
    let freeCpus = this.nodes.reduce((total, node) => total + node.cpus, 0);
    for (let left = MAX_FIRST_INSTANCES; left > 0 && freeCpus > 0 && changes.length < 4; ) {
      const cpus = this.pick(freeCpus / left > 1.2 ? [1, 1.5, 2, 2] : [0.5, 1, 1, 2]);
      const instances = Math.min(left, 1 + this.rng.int(4));
      const tier = this.chance(0.2) ? 'production' : 'preemptible';
      changes.push(this.#job('fill', { cpus, instances, tier }));
      left -= instances;
      freeCpus -= cpus * instances;
    }
    return changes;
  }

  /** Draws a job that is likely to preempt. Some are larger than every node. */
  #urgentJob(): Change[] {
    const cpus = this.pick([0.5, 1, 1, 1, 1.5, 2, 2, 3, 5]);
    const tier = this.chance(0.85) ? 'production' : 'preemptible';
    return [this.#job('urgent', { cpus, instances: this.pick([1, 1, 2, 3]), tier })];
  }

  #budget(): Change[] {
    if (!this.#has('budgets')) return [];
    const job = this.pick(this.#jobs);
    const isOwn = this.chance(0.7);
    const selector = { matchLabels: isOwn ? { app: job.name } : { team: 'blue' } };
    const size =
      isOwn && !job.isAdhoc && this.chance(0.5)
        ? { maxUnavailable: this.rng.int(2) }
        : { minAvailable: Math.max(1, job.instances - this.rng.int(2)) };
    return this.#create('budget', this.#name('budget'), { selector, ...size });
  }

  #closeNode(): Change[] {
    if (!this.#has('closedNodes')) return [];
    const { name } = this.pick(this.nodes);
    const edit = (spec: object): Change => ({ kind: 'edit', of: 'node', name, spec });
    const [close, open] = this.pick<readonly [Change, Change]>([
      [edit({ unschedulable: true }), edit({ unschedulable: false })],
      [edit({ taints: taintsFor('dedicated') }), edit({ taints: [] })],
      [
        { kind: 'nodeDies', name },
        { kind: 'nodeReturns', name },
      ],
    ]);
    this.#undo.push(open);
    return [close];
  }

  #changeService(): Change[] {
    const { name, isAdhoc, instances } = this.pick(this.#jobs);
    if (isAdhoc) return [];
    const target = { of: 'service', name } as const;
    return [
      this.pick<Change>([
        { kind: 'restart', name },
        { kind: 'restart', name },
        { kind: 'edit', ...target, spec: { instances: instances + 1 } },
        { kind: 'edit', ...target, spec: { instances: instances - 1, sla: null } },
        { kind: 'edit', ...target, spec: { priority: this.pick([0, 7]) } },
        { kind: 'delete', ...target },
      ]),
    ];
  }

  #disturbance(): Change[] {
    const draws: readonly (() => Change[])[] = [
      () => this.#closeNode(),
      () => this.#closeNode(),
      () => this.#closeNode(),
      () => this.#changeService(),
      () => this.#changeService(),
      () => this.#undo.splice(this.rng.int(this.#undo.length || 1), 1),
      () => this.#undo.splice(-1),
      () => this.#urgentJob(),
      () => this.#quota(),
      () => this.#reservation(),
      () => this.#foreignPod(),
      () => this.#budget(),
      () => (this.nodes.length < 4 && this.chance(0.5) ? this.#node() : []),
    ];
    for (;;) {
      const changes = this.pick(draws)();
      if (changes.length > 0) return changes;
    }
  }
}
