import type { Rng } from '../../../common/ports/rng.ts';
import { TREES } from '../sharing/drawStory.ts';
import type { Progress } from '../sharing/referee.ts';
import type { Step, Story } from '../sharing/runStory.ts';
import { lineage, type Policy } from '../sharing/scene.ts';
import { objectName, StoryAuthor } from '../storyAuthor.ts';
import { type Change, type JobPlan, TOPOLOGY } from '../untidy/changes.ts';
import { sum } from '../untidy/cluster.ts';

const MODEL = 'example.com/model';
const MODELS = ['p', 'q', 'r', 's'];
const TAINT = 'dedicated';

const SHORT_RUN_SECONDS = 10;
const FALLBACK_SECONDS = 4;
/** No task waits longer for the fallback times of its pools and for the times of a policy. */
export const MAX_WAIT_SECONDS = MODELS.length * FALLBACK_SECONDS;

/** Draws nodes of two to four models, Pools, work that fills one model, rivals, and a few changes. */
export function drawStory(rng: Rng): Story {
  return new Author(rng).story();
}

class Author extends StoryAuthor {
  readonly #tree: readonly string[] = this.pick(TREES);
  readonly #roles = [...new Set(this.#tree.flatMap((path) => lineage(path).slice(0, -1)))];
  readonly #models = MODELS.slice(0, this.pick([2, 2, 2, 2, 3, 3, 4]));
  /** The model that most jobs want. */
  readonly #dear = this.pick(this.#models);
  readonly #tainted = this.chance(0.25) ? this.pick(this.#models) : undefined;
  /** The contended resource. A node has two or four units of it. */
  readonly #resource = this.pick(['cpus', 'gpus']);
  readonly #isByLabel = this.chance(0.4);
  readonly #hasClusterQuotas = this.chance(0.35);
  readonly #hasGuests = this.chance(0.35);
  /** The names of the Pool objects that exist. */
  readonly #pools = new Set<string>();
  readonly #quotaRoles = new Set<string>();
  readonly #jobs: JobPlan[] = [];

  story(): Story {
    const ownPools = this.#models.filter((_model, at) =>
      this.#isByLabel ? this.chance(0.3) : at > 0 || this.chance(0.5),
    );
    const setting = [
      ...this.#models.map((model) => this.#node(model)),
      ...this.some(this.#models.length > 2 ? [0] : [0, 1], () => this.#node()),
      ...[...(this.#isByLabel ? ['model'] : []), ...ownPools].map((name) => this.#togglePool(name)),
      ...this.#roles.map((path) => this.#role('create', path)),
      ...this.some([0, 0, 1, 1, 2], () => this.#quota()),
    ];
    const steps: Step[] = [
      { changes: setting, seconds: 2 },
      ...this.#contest(),
      ...this.some([0, 1, 1, 2], () => this.#step([this.#disturbance()])),
      ...(this.#jobs.some(({ runSeconds }) => runSeconds === SHORT_RUN_SECONDS)
        ? [{ changes: [], seconds: SHORT_RUN_SECONDS }]
        : []),
      { changes: [] },
    ];
    const kills = this.some([0, 0, 0, 0, 1], () =>
      this.pick<Progress>(['Intended', 'Evicting', 'eviction', 'Held', 'gangPod']),
    );
    const strays = this.#jobs.filter(() => this.chance(0.4)).map(({ name }) => name);
    return { policy: this.#policy(), steps, kills, strays };
  }

  #step(changes: readonly Change[]): Step {
    return { changes, ...(this.chance(0.4) && { seconds: this.pick([2, 4]) }) };
  }

  /** An early job wants at least the whole dear model, and jobs of other roles follow. */
  #contest(): readonly Step[] {
    const role = this.pick(this.#tree);
    const rival = this.pick(this.#tree.filter((other) => other !== role));
    const dear = this.nodes.filter(({ labels }) => labels?.[MODEL] === this.#dear);
    const units = sum(this.chance(0.4) ? this.nodes : dear, (node) => node[this.#resource]);
    const size = units > 6 ? 2 : this.pick([1, 1, 1, 2]);
    const early = this.#job({ role, instances: units / size }, size);
    const rivals = [
      ...(this.chance(0.3) ? [this.#quota(rival)] : []),
      this.#job({ role: rival }),
      ...this.some([0, 1], () => this.#job()),
    ];
    return [{ changes: [early], seconds: 4 }, this.#step(rivals)];
  }

  #node(model = this.pick(this.#models)): Change {
    const units = this.pick([2, 2, 4]);
    const hasGpus = this.#resource === 'gpus' && (model === this.#dear || this.chance(0.8));
    const node = {
      name: `node-${this.nodes.length + 1}`,
      zone: this.pick(['a', 'b']),
      labels: { [MODEL]: model },
      cpus: units,
      ...(hasGpus && { gpus: units }),
      ...(model === this.#tainted && { taint: TAINT }),
    };
    this.nodes.push(node);
    return { kind: 'node', ...node };
  }

  /** Creates a Pool, or deletes it. `model` has `byLabel`, and `zone` overlaps with all others. */
  #togglePool(name: string): Change {
    if (this.#pools.delete(name)) return { kind: 'delete', of: 'pool', name };
    this.#pools.add(name);
    const selector = name === 'zone' ? { [TOPOLOGY.zone]: 'a' } : { [MODEL]: name };
    const spec = {
      ...(name === 'model' ? { byLabel: MODEL } : { selector }),
      ...(this.chance(0.75) && { order: this.pick([-1, 1, 2]) }),
      ...(this.chance(0.2) && { fallbackSeconds: FALLBACK_SECONDS }),
    };
    return { kind: 'create', of: 'pool', name, spec };
  }

  #poolOf(model: string): string {
    if (this.#pools.has(model)) return model;
    return this.#pools.has('model') ? `model/${model}` : 'default';
  }

  /** Returns the pool of the dear model, and perhaps another one before or after it. */
  #somePools(): readonly string[] {
    const models = [this.#dear, this.pick(this.#models)];
    return [
      ...new Set(this.pick([models, models.toReversed()]).map((model) => this.#poolOf(model))),
    ];
  }

  #policy(): Policy {
    const reclaim = this.pick([
      'Never',
      'Guarantee',
      'FairShare',
      'FairShare',
      'FairShare',
      'FairShare',
    ]);
    return { reclaim, afterSeconds: 2, minRunSeconds: this.pick([0, 0, 3]) };
  }

  #role(kind: 'create' | 'edit', path: string): Change {
    const isParent = this.#roles.some((role) => role.startsWith(`${path}/`));
    const spec = {
      path,
      weight: this.pick([1, 1, 1, 2, 3]),
      ...(isParent && { sharing: this.#policy() }),
    };
    return { kind, of: 'role', name: objectName(path), spec };
  }

  /** An edit sets both amounts, so that a guarantee never exceeds a former limit. */
  #amounts(most: number, isEdit = false): object {
    const amount = 1 + this.rng.int(most);
    const guarantees = { [this.#resource]: amount };
    const both = { guarantees, limits: { [this.#resource]: amount + this.rng.int(2) } };
    const limits = { [this.#resource]: this.chance(0.2) ? amount - 1 : amount };
    return isEdit
      ? both
      : this.pick([{ guarantees }, { guarantees }, { limits }, { limits }, both]);
  }

  #quota(role = this.pick(this.#roles)): Change {
    const isEdit = this.#quotaRoles.has(role);
    this.#quotaRoles.add(role);
    const isForCluster = this.#hasClusterQuotas && this.chance(0.8);
    const pools = this.#somePools().map((name) => ({ name, ...this.#amounts(2) }));
    const spec = {
      role,
      ...(isForCluster && this.#amounts(4, isEdit)),
      ...((!isForCluster || this.chance(0.4)) && { pools }),
    };
    return { kind: isEdit ? 'edit' : 'create', of: 'quota', name: objectName(role), spec };
  }

  #job(given: Partial<JobPlan> = {}, size = this.pick<number>([1, 1, 1, 2])): Change {
    const { instances = this.pick([1, 2, 2, 3, 4]) } = given;
    const minCount = Math.min(instances, this.pick([2, 3]));
    const bound = { nodeSelector: { [MODEL]: this.#dear } };
    const job: JobPlan = {
      name: `job${this.#jobs.length + 1}`,
      role: this.pick(this.#tree),
      instances,
      ...(this.#resource === 'gpus' && this.chance(0.85)
        ? { cpus: size / 4, gpus: size }
        : { cpus: size }),
      ...this.pick([{}, {}, bound, { pools: this.#somePools() }]),
      ...(this.#tainted && this.chance(0.8) && { tolerates: [TAINT] }),
      ...(this.chance(0.1) && { tier: 'production' }),
      ...(this.chance(0.2) && { priority: this.pick([1, 5]) }),
      ...(this.chance(0.15) && { isAdhoc: true, runSeconds: this.pick([SHORT_RUN_SECONDS, 3600]) }),
      ...(this.#hasGuests && this.chance(0.65) && { isGuest: true }),
      ...(minCount > 1 &&
        this.chance(0.15) && { spec: { gang: { minCount, timeoutSeconds: 10 } } }),
      ...given,
    };
    this.#jobs.push(job);
    return { kind: 'job', ...job };
  }

  #changeJob(): Change {
    const { name, isAdhoc, isGuest, instances, cpus, gpus, nodeSelector, tolerates } = this.pick(
      this.#jobs,
    );
    if (isAdhoc || this.chance(0.2))
      return { kind: 'delete', of: isAdhoc ? 'adhoc' : 'service', name };
    const edit = (spec: object): Change => ({ kind: 'edit', of: 'service', name, spec });
    const hasPodTemplate = [isGuest, gpus, nodeSelector, tolerates].some(Boolean);
    return this.pick<Change>([
      { kind: 'restart', name },
      edit({ instances: instances + 2 }),
      ...(isGuest ? [] : [edit({ pools: this.#somePools() })]),
      ...(hasPodTemplate ? [] : [edit({ template: { resources: { cpus: cpus + 1 } } })]),
    ]);
  }

  #relabel(): Change {
    const { name, labels } = this.pick(this.nodes);
    const model = this.pick([...this.#models.filter((other) => other !== labels?.[MODEL]), null]);
    return { kind: 'label', of: 'node', name, labels: { [MODEL]: model } };
  }

  #disturbance(): Change {
    const draw = this.pick<() => Change>([
      () => this.#job(),
      () => this.#changeJob(),
      () => this.#changeJob(),
      () => this.#changeJob(),
      () => this.#relabel(),
      () => this.#relabel(),
      () => this.#togglePool(this.pick(this.#models)),
      () => this.#togglePool(this.pick(['model', 'zone'])),
      () => this.#quota(),
      () => this.#role('edit', this.pick(this.#roles)),
      () => this.#node(),
    ]);
    return draw();
  }
}
