import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ResourceRef,
} from '../../../common/ports/kubeApi.ts';
import { EVENTS, NAMESPACES, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { POD_SETS, QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { ClusterWatch } from '../clusterWatch.ts';
import { isEvicted, isGated } from '../guests/podHistory.ts';
import { idOf, namespaceOf, nodeOf, unitOf } from './manifests.ts';
import { NODE_COUNT, type Story, type Team, workloadsAfter } from './story.ts';

interface Reported extends KubeObject {
  readonly spec?: { readonly taints?: readonly { readonly key: string }[] };
  readonly status?: { readonly conditions?: readonly Record<string, string>[] };
  readonly regarding?: { readonly name: string };
  readonly reason?: string;
  readonly note?: string;
}

const ROUTINE_EVENTS =
  /^(Successful|Scheduled|Scaling|FailedScheduling|Pending|NoPods|SawCompleted)/;

export const until = (what: string, holds: () => boolean | Promise<boolean>, pollMs = 250) =>
  waitFor(what, async () => (await holds()) || undefined, { timeoutMs: 120_000, pollMs });

export function ignoreNotFound(error: unknown): void {
  if (!isKubeError(error, 'notFound')) throw error;
}

/** The part of the cluster that belongs to one story: its nodes, namespaces, roles and quotas. */
export class StoryCluster {
  readonly #kube: KubeApi;
  readonly #watch: ClusterWatch;
  readonly #story: Story;
  readonly #teams: readonly Team[];
  #created: { readonly ref: ResourceRef; readonly metadata: KubeObject['metadata'] }[] = [];

  constructor(kube: KubeApi, watch: ClusterWatch, story: Story) {
    this.#kube = kube;
    this.#watch = watch;
    this.#story = story;
    this.#teams = [...new Set(workloadsAfter(story.steps.slice(0, -1)).map(({ team }) => team))];
  }

  async setUp(): Promise<void> {
    const story = this.#story;
    const id = idOf(story);
    for (let index = 0; index < NODE_COUNT; index += 1)
      await this.create(NODES, nodeOf(story, index));
    const sharing = { reclaim: story.reclaim, afterSeconds: 0, minRunSeconds: 0 };
    await this.create(ROLES, { metadata: { name: id }, spec: { path: id, sharing } });
    for (const team of this.#teams) {
      const metadata = { name: namespaceOf(story, team) };
      await this.#kube.create(NAMESPACES, { metadata });
      const spec = { path: `${id}/${team}`, weight: team === 'home' ? story.weight : 1 };
      if (team !== 'outside') await this.create(ROLES, { metadata, spec });
    }
    const isUsable = ({ metadata, spec }: Reported): boolean =>
      metadata.labels?.['story'] === id &&
      !spec?.taints?.some(({ key }) => key.startsWith('node.kubernetes.io/'));
    await until('its nodes', () => this.#watch.list(NODES).filter(isUsable).length === NODE_COUNT);
    if (story.limit !== undefined) await this.#setQuota('home', 'limits', story.limit);
    if (story.guarantee > 0) await this.#setQuota('claimant', 'guarantees', story.guarantee);
  }

  /** Gives a team's namespace its role and the label, and waits until new Pods get the gate. */
  async admit(team: Team): Promise<void> {
    const namespace = namespaceOf(this.#story, team);
    const annotations = { 'mezzo.dev/role': `${idOf(this.#story)}/${team}` };
    const metadata = { annotations, labels: { 'mezzo.dev/admit': 'true' } };
    await this.#kube.patch(NAMESPACES, { name: namespace }, 'merge', { metadata });
    const spec = { containers: [{ name: 'probe', image: 'probe' }] };
    const probe = { metadata: { name: 'probe', namespace }, spec } as Pod;
    const hasGate = async () => isGated(await this.#kube.create(PODS, probe, { dryRun: true }));
    await until(`the gate in ${namespace}`, hasGate, 1_000);
  }

  /** Creates an object that `remove` deletes again. */
  async create(ref: ResourceRef, object: KubeObject & { spec?: object }): Promise<void> {
    const apiVersion = ref.group === '' ? ref.version : `${ref.group}/${ref.version}`;
    await this.#kube.create(ref, { apiVersion, kind: ref.kind, ...object });
    this.#created.push({ ref, metadata: object.metadata });
  }

  async remove(isChosen: (ref: ResourceRef, namespace?: string) => boolean): Promise<void> {
    const chosen = this.#created.filter(({ ref, metadata }) => isChosen(ref, metadata.namespace));
    this.#created = this.#created.filter((each) => !chosen.includes(each));
    for (const { ref, metadata } of chosen.toReversed())
      await this.#kube.delete(ref, metadata, { propagationPolicy: 'Background' });
  }

  /** Leaves the empty namespaces, because deleting one costs more than the rest of a story. */
  async tearDown(): Promise<void> {
    await this.remove((ref) => ref.namespaced);
    await until(
      'its Pods to go',
      async () => {
        const left = this.#pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
        for (const { metadata } of left)
          await this.#kube.delete(PODS, metadata).catch(ignoreNotFound);
        return this.#pods.length === 0;
      },
      3_000,
    );
    await this.remove(() => true);
  }

  /** Describes Pods, PodSets and events for the reader of a failure. The judge sees none of this. */
  async describe(): Promise<readonly string[]> {
    const lines = this.#pods.map((pod) => {
      const place = pod.spec.nodeName ?? (isGated(pod) ? 'gated' : 'unbound');
      const end = pod.metadata.deletionTimestamp && (isEvicted(pod) ? 'evicted' : 'deleted');
      return `Pod ${pod.metadata.name}: ${pod.status?.phase}, ${place}${end ? `, ${end}` : ''}`;
    });
    for (const team of this.#teams) {
      const options = { namespace: namespaceOf(this.#story, team) };
      for (const { metadata, status } of (await this.#kube.list<Reported>(POD_SETS, options)).items)
        for (const { reason, message } of status?.conditions ?? [])
          lines.push(`PodSet ${metadata.name}: ${reason}: ${message}`);
      for (const { regarding, reason = '', note } of (
        await this.#kube.list<Reported>(EVENTS, options)
      ).items)
        if (!ROUTINE_EVENTS.test(reason))
          lines.push(`event of ${regarding?.name}: ${reason}: ${note}`);
    }
    return [...new Set(lines)];
  }

  get #pods(): readonly Pod[] {
    return this.#teams.flatMap((team) => this.#watch.podsIn(namespaceOf(this.#story, team)));
  }

  async #setQuota(team: Team, field: 'limits' | 'guarantees', units: number): Promise<void> {
    const metadata = { name: namespaceOf(this.#story, team) };
    const spec = {
      role: `${idOf(this.#story)}/${team}`,
      [field]: { [unitOf(this.#story)]: units },
    };
    await this.create(QUOTAS, { metadata, spec });
    const isInEffect = async (): Promise<boolean> => {
      const { status } = await this.#kube.get<Reported>(QUOTAS, metadata);
      return (status?.conditions ?? []).some(
        (each) => each['type'] === 'Ready' && each['status'] === 'True',
      );
    };
    await until(`the Quota of ${team}`, isInEffect, 2_000);
  }
}
