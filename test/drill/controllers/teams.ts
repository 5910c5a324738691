import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { NAMESPACES, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ROLES } from '../../../common/schema/mezzoKinds.ts';
import { eventually, type OperatorCluster } from '../../integration/operator/operatorCluster.ts';
import { ClusterWatch } from '../clusterWatch.ts';
import {
  heldCpuMillis,
  inNamespace,
  isEvicted,
  isGated,
  isHolding,
  isRunning,
  type PodFilter,
  podNames,
} from '../guests/podHistory.ts';
import { ignoreNotFound } from '../unchanged/storyCluster.ts';
import { ENDS_SOON } from './manifests.ts';

export const NODE_COUNT = 4;
export const NODE_CPUS = 6;
const TEAMS = ['shop', 'ml', 'data'];
const SHARE_CPUS = (NODE_COUNT * NODE_CPUS) / TEAMS.length;
const SET_UP_MS = 240_000;

interface ArgoObject extends KubeObject {
  readonly status?: {
    readonly phase?: string;
    readonly message?: string;
    readonly observedGeneration?: string;
  };
}

const appOf = ({ metadata }: Pod) => metadata.labels?.['app'];
const heldCpus = (pods: readonly Pod[]): number => heldCpuMillis(pods) / 1000;
const waitingSizes = (pods: readonly Pod[]): readonly number[] =>
  pods
    .filter(isGated)
    .map((pod) => heldCpus([{ ...pod, spec: { ...pod.spec, schedulingGates: [] } }]));

/** True for a step of an Argo workflow and for a task of Airflow. */
export const isStep: PodFilter = (pod) => appOf(pod) === undefined;

/** Acts for the teams, and judges by Pods and Argo's statuses, without asking Mezzo. */
export class Teams {
  readonly evictedSteps = new Set<string>();
  readonly #all: OperatorCluster;
  readonly #watch: ClusterWatch;
  readonly #print: (line: string) => void;
  readonly #startMs = performance.now();

  constructor(all: OperatorCluster, print: (line: string) => void) {
    this.#all = all;
    this.#print = print;
    this.#watch = new ClusterWatch(all.kube, [NODES]);
    for (const team of TEAMS)
      this.#watch.listen(team, () => {
        const evicted = this.#watch.podsIn(team).filter(isStep).filter(isEvicted);
        for (const name of podNames(evicted)) this.evictedSteps.add(name);
      });
  }

  /** The Pods that have not ended. */
  get pods(): readonly Pod[] {
    return TEAMS.flatMap((team) => this.#watch.podsIn(team)).filter(
      (pod) => isGated(pod) || isHolding(pod),
    );
  }

  /** The running Pods of the Job, oldest first. */
  get backlog(): readonly Pod[] {
    return this.pods.filter((pod) => appOf(pod) === 'backlog' && isRunning(pod));
  }

  podsOn(node: string): readonly Pod[] {
    return this.pods.filter(({ spec }) => spec.nodeName === node);
  }

  /** True if Pods wait, and none of them fits on a node. */
  get isFull(): boolean {
    const free = Math.max(...this.#nodes.map((node) => NODE_CPUS - heldCpus(this.podsOn(node))));
    const sizes = waitingSizes(this.pods);
    return sizes.length > 0 && sizes.every((cpus) => cpus > free);
  }

  /** The node with the most replicas of the Rollout. */
  get busiestNode(): string {
    const count = (node: string) => this.podsOn(node).filter((pod) => appOf(pod) === 'web').length;
    return this.#nodes.toSorted((left, right) => count(right) - count(left))[0] ?? '';
  }

  /**
   * The teams with a waiting Pod that would fit in their share. Pods cannot be divided, so a team may
   * lack one whose room would take another team below its own share.
   */
  get belowShare(): readonly string[] {
    const room = Math.max(...this.#nodes.map((node) => this.#reclaimableOn(node)));
    return TEAMS.flatMap((team) => {
      const lacking = -this.#surplusOf(team);
      const sizes = waitingSizes(this.pods.filter(inNamespace(team)));
      const isOwed = sizes.some((cpus) => cpus * (cpus <= room ? 1 : 2) <= lacking);
      return isOwed ? `${team} lacks ${lacking} of ${SHARE_CPUS} CPUs` : [];
    });
  }

  unfinishedRollouts(): Promise<readonly string[]> {
    return this.#unfinished(
      'Rollout',
      ({ metadata, status }) =>
        status?.phase === 'Healthy' && status.observedGeneration === String(metadata.generation),
    );
  }

  unfinishedWorkflows(): Promise<readonly string[]> {
    return this.#unfinished('Workflow', ({ status }) => status?.phase === 'Succeeded');
  }

  /** Gives each team the Role and the labels of docs/guide/first-hour.md. */
  async admit(): Promise<void> {
    const { kube } = this.#all;
    for (const name of TEAMS) {
      await this.#all.make(ROLES, name, { path: name, namespaces: [name] });
      const labels = {
        'mezzo.dev/role': name,
        'mezzo.dev/protect-stateful': 'true',
        'mezzo.dev/admit': 'true',
      };
      await kube.create(NAMESPACES, { metadata: { name, labels } });
      const spec = { containers: [{ name: 'probe', image: 'probe' }] };
      const probe = { metadata: { name: 'probe', namespace: name }, spec } as Pod;
      await eventually(
        `the gate in ${name}`,
        async () => isGated(await kube.create(PODS, probe, { dryRun: true })) || undefined,
      );
    }
  }

  async apply(...items: readonly object[]): Promise<void> {
    await this.#all.cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }

  async kubectl(...args: readonly string[]): Promise<void> {
    await this.#all.cluster.kubectl(args);
    this.say(`kubectl ${args.join(' ')}`);
  }

  /** Lets the programs of these Pods, if they run, exit with 0. */
  async end(pods: readonly Pod[]): Promise<void> {
    for (const { metadata } of pods.filter(isRunning))
      await this.#all.kube
        .patch(PODS, metadata, 'merge', { metadata: ENDS_SOON })
        .catch(ignoreNotFound);
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    await eventually(`this: ${what}`, () => Promise.resolve(holds() || undefined), SET_UP_MS);
    this.say(what);
  }

  /** Prints a line with the time, and the CPUs of each team's running work. */
  say(line: string): void {
    const held = TEAMS.map((team) => {
      const own = this.pods.filter(inNamespace(team)).filter(isRunning);
      const parts = [...Map.groupBy(own, (pod) => appOf(pod) ?? 'steps')].map(
        ([app, pods]) => `${heldCpus(pods)} ${app}`,
      );
      return `${team} ${parts.join(' + ') || 0}`;
    });
    const seconds = Math.round((performance.now() - this.#startMs) / 1000);
    this.#print(`${seconds} s: ${line} (CPUs: ${held.join(', ')})`);
  }

  /** Prints the Pods, and Mezzo's reasons, for the reader of a failure. */
  async describe(): Promise<void> {
    const columns = '-o=custom-columns=NAME:.metadata.name,WHY:.status.conditions[*].message';
    this.#print(await this.#all.cluster.kubectl(['get', 'podsets', '-A', columns]));
    for (const node of this.#nodes)
      this.#print(`${node}: ${podNames(this.podsOn(node)).join(' ')}`);
  }

  stop(): Promise<void> {
    return this.#watch.stop();
  }

  get #nodes(): readonly string[] {
    return this.#watch.list(NODES).map(({ metadata }) => metadata.name);
  }

  #surplusOf(team: string): number {
    return heldCpus(this.pods.filter(inNamespace(team)).filter(isRunning)) - SHARE_CPUS;
  }

  /** Returns a node's free CPUs, and the most that teams can give up there and keep their shares. */
  #reclaimableOn(node: string): number {
    const running = this.podsOn(node).filter(isRunning);
    let room = NODE_CPUS - heldCpus(running);
    for (const team of TEAMS) {
      const [sums, surplus] = [[0], this.#surplusOf(team)];
      for (const pod of running.filter(inNamespace(team)).filter((each) => !isStep(each)))
        sums.push(...sums.map((sum) => sum + heldCpus([pod])).filter((sum) => sum <= surplus));
      room += Math.max(...sums);
    }
    return room;
  }

  async #unfinished(
    kind: string,
    isDone: (object: ArgoObject) => boolean,
  ): Promise<readonly string[]> {
    const plural = `${kind.toLowerCase()}s`;
    const ref = { group: 'argoproj.io', version: 'v1alpha1', kind, plural, namespaced: true };
    const { items } = await this.#all.kube.list<ArgoObject>(ref, {});
    return items
      .filter((object) => !isDone(object))
      .map(({ metadata, status }) => `${metadata.name} ${status?.phase} ${status?.message ?? ''}`);
  }
}
