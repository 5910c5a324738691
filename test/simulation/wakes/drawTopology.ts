import type { SpreadConstraint } from '../../../common/model/podRules.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import { type Change, type PodPlan, TOPOLOGY, taintsFor } from '../model/changes.ts';
import { StoryAuthor } from '../storyAuthor.ts';
import { job, role } from './plans.ts';

const ZONES = ['a', 'b', 'c'];
const TEAM = 'red';
const APPS = ['app-1', 'app-2', 'app-3'];
const OUTSIDERS = ['outsider-1', 'outsider-2', 'outsider-3'];
/** Above 100 nodes, tasks choose from a sample. These are in one zone, so it often misses the others. */
const CROWD = Array.from(
  { length: 250 },
  (_item, at): Change => ({ kind: 'node', name: `crowd-${at}`, cpus: 1, zone: 'a' }),
);

/** Draws jobs and guests whose rules count other Pods, and changes of the Pods and the domains. */
export const drawTopology = (rng: Rng, size: 'small' | 'large'): Steps =>
  new Author(rng).draw(size).map((changes) => ({ changes }));

class Author extends StoryAuthor {
  readonly #apps: string[] = [];
  readonly #outsiders: string[] = [];
  readonly #gone = new Set<string>();

  draw(size: 'small' | 'large'): Change[][] {
    const nodes = this.some([3, 4], () => this.#newNode());
    const first = [role('team'), ...nodes, ...(size === 'large' ? CROWD : []), this.#newOutsider()];
    const apps = [this.#newApp([this.#spread('zone', 'app-1')]), this.#newApp()];
    return [first, apps, ...this.some(size === 'large' ? [3] : [5, 7], () => [this.#change()])];
  }

  #change(): Change {
    const node = { of: 'node', name: this.#anyNode() } as const;
    const pod = { of: 'pod', name: this.pick(this.#outsiders) } as const;
    const app = { of: 'service', name: this.pick(this.#apps) } as const;
    const relabel = (): Change => ({
      kind: 'label',
      ...node,
      labels: { [TOPOLOGY.zone]: this.pick([...ZONES, null]) },
    });
    return this.pick<() => Change>([
      relabel,
      relabel,
      () => this.#newNode(),
      () => this.#removeNode(node.name),
      () => (this.#apps.length < APPS.length ? this.#newApp() : relabel()),
      () => (this.#outsiders.length < OUTSIDERS.length ? this.#newOutsider() : relabel()),
      () => ({
        kind: 'edit',
        ...node,
        spec: { taints: taintsFor(this.pick(['kept', undefined])) },
      }),
      () => ({ kind: 'label', ...pod, labels: { team: this.pick([TEAM, null]) } }),
      () => ({ kind: 'delete', ...pod }),
      () => ({ kind: 'edit', ...app, spec: { instances: this.pick([0, 2, 6]) } }),
    ])();
  }

  #anyNode(): string {
    return this.pick(this.nodes.filter(({ name }) => !this.#gone.has(name))).name;
  }

  #newNode(): Change {
    return Object.assign(this.addNode(this.pick([1, 2, 4, 4])), { zone: this.pick(ZONES) });
  }

  #removeNode(name: string): Change {
    if (this.nodes.length - this.#gone.size < 3) return this.#newNode();
    this.#gone.add(name);
    return { kind: 'nodeLeaves', name };
  }

  #newOutsider(): Change {
    const name = OUTSIDERS[this.#outsiders.length] as string;
    this.#outsiders.push(name);
    return { kind: 'foreignPod', name, node: this.#anyNode(), cpus: 1, ...this.#neighbour() };
  }

  #newApp(given?: readonly SpreadConstraint[]): Change {
    const name = APPS[this.#apps.length] as string;
    this.#apps.push(name);
    const keys = this.pick([[], ['zone'], ['host'], ['zone', 'host']]);
    return job(name, 1, {
      instances: this.pick([2, 4, 6]),
      isGuest: this.chance(0.4),
      tier: this.chance(0.25) ? 'production' : 'preemptible',
      spreads: given ?? keys.map((per) => this.#spread(per, name)),
      ...this.#neighbour(),
      ...(this.chance(0.2) && { near: this.#term() }),
    });
  }

  #neighbour(): Pick<PodPlan, 'team' | 'avoids'> {
    return {
      ...(this.chance(0.7) && { team: TEAM }),
      ...(this.chance(0.3) && { avoids: this.#term() }),
    };
  }

  #term(): NonNullable<PodPlan['near']> {
    return { app: this.pick([...APPS, ...this.#outsiders]), per: this.pick(['zone', 'host']) };
  }

  #spread(per: keyof typeof TOPOLOGY, app: string): SpreadConstraint {
    return {
      topologyKey: TOPOLOGY[per],
      maxSkew: this.pick([1, 1, 2]),
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: this.chance(0.5) ? { app } : { team: TEAM } },
      ...(this.chance(0.2) && { minDomains: 3 }),
      ...(this.chance(0.3) && { nodeTaintsPolicy: 'Honor' }),
    };
  }
}

export type Steps = readonly { readonly changes: readonly Change[] }[];
