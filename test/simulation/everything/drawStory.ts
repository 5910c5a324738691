import type { Rng } from '../../../common/ports/rng.ts';
import type { Policy } from '../sharing/scene.ts';
import { objectName, StoryAuthor } from '../storyAuthor.ts';
import { type Change, type JobPlan, TOPOLOGY } from '../untidy/changes.ts';
import { sum } from '../untidy/cluster.ts';
import { ALL_MOMENTS, type Moment } from './moments.ts';
import type { Kill, Step, Story } from './story.ts';

const [WEB, BATCH, TRAINING, SPARK] = ['eng/web', 'eng/batch', 'data/ml', 'data/spark'];
const ROLES = ['eng', 'data', WEB, BATCH, TRAINING, SPARK];
/** Small clusters are more frequent: they cost less, and their features collide more often. */
const NODE_COUNTS = [2, 2, 3, 3, 3, 3, 4, 4, 4, 5, 6, 8, 12];
/** Kills are aimed at these moments more often than at the others. */
const RISKY_MOMENTS: readonly Moment[] = [
  'room is held',
  'room is held',
  'a victim is evicted',
  'an update stops an instance',
  'a replaced instance ends',
];

/**
 * Draws a story in four parts.
 *
 * 1. The platform team creates nodes, roles, quotas and a reservation.
 * 2. The residents start: two production services, a gang, guests, the framework, and a filler that
 *    takes the remaining room. Budgets protect some of them.
 * 3. Several events follow each other closely, while writes fail and leaders are killed.
 * 4. The cluster comes to rest. A last job may then ask for all free room, which shows room that is
 *    held only in the operator's memory.
 */
export const drawStory = (rng: Rng): Story => new Author(rng).story();

const edit = (name: string, spec: object): Change => ({ kind: 'edit', of: 'service', name, spec });

type Event = Omit<Step, 'seconds'>;

class Author extends StoryAuthor {
  /** The jobs as their owners last wrote them, by name. */
  readonly #jobs = new Map<string, JobPlan>();
  /** The role that has a limit from the start, if any. */
  #limited: string | undefined;

  story(): Story {
    const nodes = this.some(NODE_COUNTS, () => this.#node());
    const services = this.#productionServices();
    const setting = [...nodes, ...ROLES.map((path) => this.#role(path)), ...this.#quotas()];
    const frameworkTasks = this.pick([0, 1, 2, 3, Math.min(6, Math.ceil(this.capacity / 3))]);
    const steps: Step[] = [
      { changes: setting, seconds: 3 },
      { changes: [...services, ...this.#residents()], frameworkTasks, seconds: 2 },
      { changes: [this.#filler(frameworkTasks), ...this.#budgets()], seconds: 6 },
      ...this.#events(),
      ...this.some([0, 0, 1], () => ({ changes: [this.#lastJob()] })),
    ];
    const tier = this.pick(['preemptible', 'preemptible', 'preemptible', 'production']);
    const story = {
      policy: this.#policy(),
      framework: { role: SPARK, tier, cpus: 1 },
      steps,
      kills: this.some([0, 1, 1, 1, 2], () => this.#kill()),
      failureRate: this.pick([0, 0.02, 0.05, 0.15]),
    } as const;
    const last = this.chance(0.15) ? this.#restartAboveLimit() : [];
    return { ...story, steps: [...steps, ...last], endsWithPipeline: this.chance(0.25) };
  }

  /** The CPUs that the jobs so far ask for. */
  get #demand(): number {
    return sum([...this.#jobs.values()], ({ cpus, instances }) => cpus * instances);
  }

  #node(): Change {
    return this.addNode(this.pick(this.nodes.length < 4 ? [2, 3, 4, 4] : [2, 2, 3]));
  }

  #policy(): Policy {
    return {
      reclaim: this.pick([
        'Never',
        'Guarantee',
        'Guarantee',
        'FairShare',
        'FairShare',
        'FairShare',
      ]),
      afterSeconds: this.pick([2, 3]),
      minRunSeconds: this.pick([0, 3, 6]),
    };
  }

  #role(path: string): Change {
    const sharing = !path.includes('/') && { sharing: this.#policy() };
    const spec = { path, weight: this.pick([1, 1, 1, 2, 3]), ...sharing };
    return { kind: 'create', of: 'role', name: objectName(path), spec };
  }

  /** Limits the production services to little more than they ask for, and guarantees room to a rival. */
  #quotas(): Change[] {
    const quota = (role: string, amounts: object): Change => ({
      kind: 'create',
      of: 'quota',
      name: objectName(role),
      spec: { role, ...amounts },
    });
    const limits = { cpus: this.#demand + this.pick([0, 0, 1, 1, 2, 4]) };
    const guarantees = { cpus: 1 + this.rng.int(Math.ceil(this.capacity / 3)) };
    const reservation = {
      role: this.pick(['eng', WEB, TRAINING]),
      resources: { cpus: 1 },
      agent: this.pick(this.nodes).name,
    };
    return [
      ...this.some([0, 1, 1, 1], () =>
        quota((this.#limited = this.pick([WEB, WEB, 'eng'])), { limits }),
      ),
      ...this.some([0, 1, 1, 1], () =>
        quota(this.pick(['data', TRAINING, TRAINING, SPARK]), { guarantees }),
      ),
      ...this.some<Change>([0, 0, 1], () => ({
        kind: 'create',
        of: 'reservation',
        name: 'reserved',
        spec: reservation,
      })),
    ];
  }

  /** Adds a job of one preemptible CPU, unless `given` says otherwise. Its name begins with `stem`. */
  #job(stem: string, given: Partial<JobPlan>): Change {
    const job: JobPlan = {
      name: this.#jobs.has(stem) ? `${stem}${this.#jobs.size}` : stem,
      role: this.pick([BATCH, BATCH, TRAINING]),
      cpus: 1,
      instances: this.pick([1, 2]),
      ...(this.chance(0.15) && { stopSeconds: this.pick([6, 12, 25]) }),
      ...given,
    };
    this.#jobs.set(job.name, job);
    return { kind: 'job', ...job };
  }

  #productionServices(): Change[] {
    const common = { role: WEB, tier: 'production' } as const;
    const instances = this.pick(this.capacity < 10 ? [1] : [1, 2, 2, 3]);
    return [
      this.#job('shop', { ...common, instances, cpus: this.pick([1, 1, 2]) }),
      this.#job('legacy', { ...common, stopSeconds: this.pick([12, 25, 40]) }),
    ];
  }

  #gang(given: Partial<JobPlan> = {}): Change {
    const instances = this.pick(this.capacity < 13 ? [2] : [2, 3, 4]);
    const isGuest = this.chance(0.3);
    const gang = {
      minCount: Math.max(2, instances - this.rng.int(2)),
      timeoutSeconds: 20,
      ...(!isGuest && this.chance(0.2) && { topologyKey: TOPOLOGY.zone }),
    };
    return this.#job('gang', { instances, ...(isGuest && { isGuest }), spec: { gang }, ...given });
  }

  #batchWork(): Partial<JobPlan> {
    return { isAdhoc: true, runSeconds: this.pick([4, 8, 15]) };
  }

  #residents(): Change[] {
    return [
      ...this.some([0, 1, 1, 1], () => this.#gang()),
      ...this.some([0, 1], () => this.#job('guest', { isGuest: true })),
      ...this.some([0, 1], () => this.#job('cache', {})),
    ];
  }

  #filler(frameworkTasks: number): Change {
    const cpus = this.pick(this.capacity < 14 ? [1, 1, 2] : [2]);
    const free = this.capacity - this.#demand - frameworkTasks;
    const instances = Math.max(1, Math.ceil(free / cpus) + this.rng.int(2));
    const role = this.pick([BATCH, BATCH, BATCH, BATCH, TRAINING]);
    return this.#job('filler', {
      role,
      cpus,
      instances,
      ...(this.chance(0.2) && { isGuest: true }),
    });
  }

  /** Budgets allow one disruption, or none. */
  #budgets(): Change[] {
    return [...this.#jobs.values()]
      .filter(({ tier, spec }) => tier === undefined && this.chance(spec ? 0.5 : 0.25))
      .map(({ name, instances }) => ({
        kind: 'create',
        of: 'budget',
        name,
        spec: {
          selector: { matchLabels: { app: name } },
          minAvailable: Math.max(0, instances - this.pick([0, 1, 1, 1])),
        },
      }));
  }

  /** Every story has an update and a job that may reclaim. The last event is followed by a rest. */
  #events(): Step[] {
    const others = [
      () => this.#grow(this.pick(this.#services()).name),
      () => this.#replaceLegacy(),
      () => this.#replaceLegacy(),
      () => this.#pipeline(),
      () => this.#pipeline(),
      () => this.#rival(),
      () => ({ changes: [this.#gang(this.chance(0.5) ? this.#batchWork() : {})] }),
      () => ({ changes: [], frameworkTasks: this.pick([1, 2, 3]) }),
      () => this.#disturbance(),
    ];
    const draws = this.some([1, 2, 2, 3], () => this.pick<() => Event>(others));
    for (const draw of [() => this.#grow('shop'), () => this.#reclaimer()])
      draws.splice(this.rng.int(draws.length + 1), 0, draw);
    return draws.map((draw, index) => ({
      ...draw(),
      ...(index === 0 && { startsFaults: true }),
      ...(index < draws.length - 1 && { seconds: this.pick([0, 1, 2, 4, 8]) }),
    }));
  }

  #services(): JobPlan[] {
    return [...this.#jobs.values()].filter(({ isAdhoc, isGuest }) => !isAdhoc && !isGuest);
  }

  /** An administrator forces the limit of the services' role down, and `shop` is restarted. */
  #restartAboveLimit(): Step[] {
    const { cpus } = this.#jobs.get('shop') as JobPlan;
    const spec = { role: WEB, limits: { cpus: Math.ceil(cpus) }, force: true };
    const kind = this.#limited === WEB ? 'edit' : 'create';
    return [
      { changes: [{ kind, of: 'quota', name: objectName(WEB), spec }], seconds: 4 },
      { changes: [{ kind: 'restart', name: 'shop' }] },
    ];
  }

  /** Updates a service to a larger size. */
  #grow(name: string): Event {
    const job = this.#jobs.get(name) as JobPlan;
    const cpus = job.cpus + this.pick([0.5, 1, 1, 1]);
    this.#jobs.set(name, { ...job, cpus });
    const update = { batchSize: this.pick([1, 1, 1, 2]), maxSurge: this.pick([0, 0, 0, 1]) };
    return {
      changes: [edit(name, { template: { resources: { cpus: `${cpus * 1000}m` } }, update })],
    };
  }

  /** A new production service needs the quota of one that stops slowly, and may need other room. */
  #replaceLegacy(): Event {
    const given = { role: WEB, tier: 'production', instances: 1, cpus: 2 } as const;
    return { changes: [edit('legacy', { instances: 0 }), this.#job('modern', given)] };
  }

  /** A child is applied before its parents. */
  #pipeline(): Event {
    const parents = this.some([1, 1, 2], () =>
      this.#job('parent', {
        ...this.#batchWork(),
        instances: 1,
        ...(this.chance(0.6) && { tier: 'production' }),
      }),
    );
    const child = this.#job('child', {
      ...(this.chance(0.6) && this.#batchWork()),
      spec: { after: parents.map(({ name }) => ({ job: name })) },
    });
    return { changes: [child, ...parents] };
  }

  /** A small job arrives in the role that most often has a guarantee and runs little. */
  #reclaimer(): Event {
    const given = { role: TRAINING, ...(this.chance(0.3) && { isGuest: true }) };
    return { changes: [this.#job('model', given)] };
  }

  #rival(): Event {
    const rank = this.pick([{}, { tier: 'production' }, { priority: 5 }]);
    const rival = this.#job('rival', {
      role: this.pick([BATCH, TRAINING, TRAINING]),
      cpus: this.pick([1, 1, 2]),
      ...rank,
      ...(this.chance(0.35) && { isGuest: true }),
      ...(this.chance(0.3) && this.#batchWork()),
    });
    return { changes: [rival] };
  }

  #disturbance(): Event {
    const { name, instances, spec = {} } = this.pick(this.#services());
    const { name: node } = this.pick(this.nodes);
    const draw = this.pick<() => Change>([
      () => edit(name, { instances: instances + ('gang' in spec ? 1 : this.pick([-1, 1])) }),
      () => ({ kind: 'delete', of: 'service', name }),
      () => ({ kind: 'edit', of: 'node', name: node, spec: { unschedulable: true } }),
      () => (this.nodes.length < 12 ? this.#node() : { kind: 'restart', name }),
    ]);
    return { changes: [draw()] };
  }

  #lastJob(): Change {
    return this.#job('last', { cpus: 0.5, instances: 6 });
  }

  #kill(): Kill {
    const at = this.pick(this.chance(0.5) ? RISKY_MOMENTS : ALL_MOMENTS);
    return { at, afterMs: this.pick([0, 0, this.rng.int(500), this.rng.int(6000)]) };
  }
}
