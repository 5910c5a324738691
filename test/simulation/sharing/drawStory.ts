import type { Rng } from '../../../common/ports/rng.ts';
import { objectName, StoryAuthor } from '../storyAuthor.ts';
import { type Change, type JobPlan, TOPOLOGY } from '../untidy/changes.ts';
import type { Progress } from './referee.ts';
import type { Step, Story } from './runStory.ts';
import type { Policy } from './scene.ts';

/** The roles that have jobs. Their ancestors exist too. */
export const TREES = [
  ['a', 'b'],
  ['a', 'b'],
  ['a', 'b', 'c'],
  ['a/x', 'a/y'],
  ['a/x', 'a/y', 'b'],
  ['a', 'a/x', 'b'],
  ['a/x/p', 'a/x/q', 'a/y', 'b'],
] as const;

/** The subjects of stories, each with the writes at which a kill of the operator is likely to hit. */
const KILL_POINTS = {
  reclaim: ['Intended', 'Evicting', 'eviction', 'Held', 'Completed', 'Abandoned'],
  gathering: ['gathering'],
  gangs: [
    'gathering',
    'gangPod',
    'gangPod',
    'gangStop',
    'gangStop',
    'Intended',
    'eviction',
    'Held',
  ],
} as const satisfies Record<string, readonly Progress[]>;
type Theme = keyof typeof KILL_POINTS;

/**
 * Draws a small cluster, work that fills it, rivals, and a few changes. Few stories are about
 * gathering, because its wait of 30 s makes them the most expensive.
 */
export function drawStory(rng: Rng): Story {
  return new Author(rng).story();
}

class Author extends StoryAuthor {
  readonly #theme: Theme;
  /** Whether the big job of a story about gathering has run before it is overtaken. */
  readonly #isScaledUp: boolean;
  readonly #hasSplitGuarantee: boolean;
  readonly #tree: readonly string[];
  readonly #roles: readonly string[];
  readonly #contendsMemory: boolean;
  readonly #jobs: JobPlan[] = [];
  readonly #quotaRoles = new Set<string>();

  constructor(rng: Rng) {
    super(rng);
    const roll = rng.next();
    this.#isScaledUp = roll < 0.04;
    this.#hasSplitGuarantee = roll > 0.94;
    this.#theme = roll < 0.12 ? 'gathering' : this.pick(['reclaim', 'reclaim', 'gangs']);
    this.#tree = this.pick(TREES);
    const paths = this.#tree.flatMap((path) =>
      [1, 2, 3].map((depth) => path.split('/', depth).join('/')),
    );
    this.#roles = [...new Set(paths)];
    this.#contendsMemory = this.chance(0.15);
  }

  story(): Story {
    if (this.#hasSplitGuarantee) return this.#splitGuarantee();
    const isGathering = this.#theme === 'gathering';
    const setting = [
      ...this.some(isGathering ? [1, 1, 2] : [1, 2, 2, 2, 3], () => this.#node()),
      ...this.#roles.map((path) => this.#role('create', path)),
      ...this.some(isGathering ? [0, 0, 1] : [0, 0, 1, 1, 2], () => this.#quota()),
    ];
    const steps: Step[] = [
      { changes: setting, seconds: 2 },
      ...(isGathering ? this.#bigAmongSmall() : this.#contest()),
      ...this.some([0, 0, 1, 1, 2], () => this.#disturbance()),
    ];
    const kills = this.some([0, 0, 0, 1, 1, 2], () =>
      this.pick<Progress>(KILL_POINTS[this.#theme]),
    );
    // The second break makes the gang time out, and it must try again when its back-off ends.
    if (kills.includes('gangStop') || (this.#theme === 'gangs' && this.chance(0.15)))
      steps.push(
        { changes: [], breaksGang: 'closingItsNode' },
        { changes: [], opensNodes: true, seconds: 2 },
        { changes: [], breaksGang: 'closingAllNodes', seconds: 30 },
        { changes: [], opensNodes: true },
      );
    // A last rest lets the minimum run times pass, so that a wrong reclaim has time to happen.
    steps.push({ changes: [], seconds: 4 }, { changes: [] });
    return { policy: this.#policy(), steps, kills };
  }

  #step(changes: readonly Change[]): Step {
    return { changes, ...(this.chance(0.3) && { seconds: this.pick([2, 4]) }) };
  }

  /** Early jobs fill the cluster, and jobs of other roles follow. */
  #contest(): readonly Step[] {
    const role = this.pick(this.#tree);
    const others = this.#tree.filter((other) => other !== role);
    const cpus = this.pick(this.capacity > 5 ? [1, 1.5, 2, 2, 2] : [1, 1, 1, 1, 2]);
    const early = [
      ...this.some([0, 0, 1], () => this.#job({ instances: 1 })),
      this.#job({ role, cpus, instances: Math.floor(this.capacity / cpus) }, 0.3),
      ...(this.chance(0.12) ? [this.#budget()] : []),
    ];
    const rival = this.pick(others);
    const rivals = [
      ...(this.chance(0.35) ? [this.#quota(rival)] : []),
      ...(this.chance(0.2) ? [this.#hopelessJob()] : []),
      this.#job({ role: rival, cpus: this.pick([0.5, 1, 1, cpus]) }),
      ...this.some([0, 0, 1], () => this.#job({ role: this.pick(others) })),
    ];
    return [{ changes: early, seconds: 2 }, this.#step(rivals)];
  }

  /**
   * Role `a` has one task on each of two nodes, and `c` borrows the rest. The guaranteed task of `b`
   * needs a whole node, which it may take only if `a` runs more than its own guarantee.
   */
  #splitGuarantee(): Story {
    const nodes = [1, 2].map((number) => ({ name: `node-${number}`, cpus: 2, zone: 'a' }));
    const guarantee = (role: string, cpus: number): Change => ({
      kind: 'create',
      of: 'quota',
      name: role,
      spec: { role, guarantees: { cpus } },
    });
    const job = (role: string, cpus: number, instances: number) =>
      ({ kind: 'job', name: `job-${role}`, role, cpus, instances }) as const;
    const setting = [
      ...nodes.map((node): Change => ({ kind: 'node', ...node })),
      ...['a', 'b', 'c'].map((path) => this.#role('create', path)),
      guarantee('a', this.pick([1, 2, 2])),
      guarantee('b', 2),
    ];
    const steps: Step[] = [
      { changes: setting, seconds: 2 },
      { changes: [{ ...job('a', 1, 2), onePer: 'host' }], seconds: 2 },
      { changes: [job('c', 1, 2)], seconds: 2 },
      { changes: [job('b', 2, 1)], seconds: 10 },
      { changes: [] },
    ];
    return { policy: this.#policy(), steps, kills: [] };
  }

  /** Small tasks end at different times, so that no agent becomes empty by itself. */
  #bigAmongSmall(): readonly Step[] {
    const common = { tier: 'preemptible', priority: 0, cpus: 1, isAdhoc: true } as const;
    const role = this.pick(this.#tree);
    const isTimed = this.chance(0.5);
    const small = (instances: number, runSeconds: number, maxRunSeconds: number): Change =>
      this.#job({ ...common, role, instances, runSeconds, spec: isTimed ? { maxRunSeconds } : {} });
    const { length } = this.nodes;
    const long = small(length, this.pick([44, 52]), this.pick([48, 60]));
    const stream = small(3 * length + 1, this.pick([15, 17, 19]), 64);
    if (this.#isScaledUp) {
      const forEver = { isAdhoc: false, runSeconds: 3600, spec: {} };
      const service = this.#job({ ...common, role, cpus: 2, instances: 1, ...forEver });
      const { name } = service;
      return [
        { changes: [this.#node(), service], seconds: 2 },
        { changes: [long, stream], seconds: 2 },
        { changes: [{ kind: 'edit', of: 'service', name, spec: { instances: 2 } }], seconds: 34 },
        { changes: [] },
      ];
    }
    const big = this.chance(0.3)
      ? this.#job({ cpus: 1, instances: 2 * length, spec: { gang: this.#gang(2 * length) } })
      : this.#job({ cpus: 2, instances: 1 });
    return [
      { changes: [long, stream], seconds: 2 },
      { changes: [big, ...(this.chance(0.2) ? [this.#hopelessJob()] : [])], seconds: 34 },
      this.#step(this.some([0, 1], () => small(1, 3, this.pick([5, 40])))),
    ];
  }

  #node(): Change {
    return this.addNode(this.#theme === 'gathering' ? 2 : this.pick([2, 2, 2, 3, 4]));
  }

  #policy(): Policy {
    const isOff = this.chance(this.#theme === 'gathering' ? 0.7 : 0.1);
    return {
      reclaim: isOff ? 'Never' : this.pick(['Guarantee', 'FairShare', 'FairShare', 'FairShare']),
      afterSeconds: this.pick([2, 2, 3]),
      minRunSeconds: this.pick([0, 3, 6]),
    };
  }

  #role(kind: 'create' | 'edit', path: string): Change {
    const isParent = this.#roles.some((role) => role.startsWith(`${path}/`));
    const sharing = isParent && this.chance(0.9) && { sharing: this.#policy() };
    const spec = { path, weight: this.pick([1, 1, 1, 1, 2, 3]), ...sharing };
    return { kind, of: 'role', name: objectName(path), spec };
  }

  #quota(role = this.pick(this.#roles)): Change {
    const kind = this.#quotaRoles.has(role) ? 'edit' : 'create';
    this.#quotaRoles.add(role);
    const cpus = 1 + this.rng.int(Math.ceil(this.capacity / 2));
    const guarantees = { cpus };
    const limits = { cpus: cpus + this.rng.int(3) };
    const both = { guarantees, limits };
    const amounts =
      kind === 'edit' ? both : this.pick([{ guarantees }, { guarantees }, { limits }, both]);
    return { kind, of: 'quota', name: objectName(role), spec: { role, ...amounts } };
  }

  #gang(minCount: number): object {
    return {
      minCount,
      timeoutSeconds: 10,
      ...(this.chance(0.3) && { topologyKey: TOPOLOGY.zone }),
    };
  }

  #job(given: Partial<JobPlan> = {}, gangChance = 0.8): Change {
    const { instances = this.pick([1, 2, 2, 3]) } = given;
    const isAdhoc = this.chance(0.35);
    const isGang = this.#theme === 'gangs' && instances > 1 && this.chance(gangChance);
    const job: JobPlan = {
      name: `job${this.#jobs.length + 1}`,
      role: this.pick(this.#tree),
      cpus: this.pick([0.5, 1, 1, 1, 2]),
      instances,
      ...(this.#contendsMemory && { memGi: this.pick([1, 2, 3]) }),
      ...(this.chance(0.12) && { tier: 'production' }),
      ...(this.chance(0.25) && { priority: this.pick([1, 5]) }),
      ...(isAdhoc && { isAdhoc, runSeconds: this.pick([6, 20, 40]) }),
      spec: {
        ...(isAdhoc && this.chance(0.5) && { maxRunSeconds: this.pick([25, 45]) }),
        ...(isGang && { gang: this.#gang(Math.max(2, instances - this.rng.int(2))) }),
      },
      ...given,
    };
    this.#jobs.push(job);
    return { kind: 'job', ...job };
  }

  #hopelessJob(): Change {
    const instances = this.capacity + 1;
    const nowhere = { cpus: 1, instances, spec: { gang: this.#gang(instances) } };
    return this.#job(this.pick([{ cpus: 5 }, { gpus: 1 }, nowhere]));
  }

  #budget(): Change {
    const { name, instances } = this.pick(this.#jobs);
    const spec = {
      selector: { matchLabels: { app: name } },
      minAvailable: instances - this.rng.int(2),
    };
    return { kind: 'create', of: 'budget', name, spec };
  }

  #changeJob(): Change {
    const { name, isAdhoc, instances, spec = {} } = this.pick(this.#jobs);
    if (isAdhoc || this.chance(0.4))
      return { kind: 'delete', of: isAdhoc ? 'adhoc' : 'service', name };
    const fewer = 'gang' in spec ? instances : instances - 1;
    const edit = this.pick([{ instances: instances + 2 }, { instances: fewer }, { priority: 7 }]);
    return { kind: 'edit', of: 'service', name, spec: edit };
  }

  #disturbance(): Step {
    const draw = this.pick<() => Change>([
      () => this.#job(),
      () => this.#job({ priority: 9 }),
      () => this.#changeJob(),
      () => this.#changeJob(),
      () => this.#quota(),
      () => this.#role('edit', this.pick(this.#roles)),
      () => this.#node(),
      () => ({
        kind: 'edit',
        of: 'node',
        name: this.pick(this.nodes).name,
        spec: { unschedulable: true },
      }),
    ]);
    return this.#step([draw()]);
  }
}
