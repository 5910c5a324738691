import type { Clock } from '../../common/ports/clock.ts';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import {
  BATCH_JOBS,
  DEPLOYMENTS,
  NAMESPACES,
  NODES,
  PODS,
  REPLICA_SETS,
  STATEFUL_SETS,
} from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { API_VERSION, QUOTAS, ROLES } from '../../common/schema/mezzoKinds.ts';
import { setNodeReady } from '../../test/simulation/fleet.ts';
import { BatchJob, Deployment } from '../../test/simulation/guests/controllers.ts';
import { gatePolicy, isGated } from '../../test/simulation/guests/guestFacts.ts';
import { type GuestPlan, guestTemplate } from '../../test/simulation/guests/guestPlan.ts';
import type { OwnerOptions } from '../../test/simulation/guests/podOwner.ts';
import { keyOf } from '../../test/simulation/jobs.ts';
import { MEZZO_KINDS } from '../../test/support/fakeApi/mezzoKinds.ts';
import { bindPod } from '../../test/support/fakeApi/podSubresources.ts';
import { type Commit, FakeApiServer, tolerant } from '../../test/support/fakeApiServer.ts';
import { nodeOf } from '../../test/support/operatorWorld.ts';
import { pretendKubelet } from '../../test/support/pretendKubelet.ts';

const BIND_MS = 20;
const START_MS = 1_000;
const STOP_MS = 2_000;
const NEVER_MS = 1e9;
/** Kubernetes deletes the Pods of a node that has been unreachable for so long. */
const UNREACHABLE_MS = 300_000;

interface NodePlan {
  readonly cpus: number;
  readonly gpus?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly taints?: readonly { readonly key: string; readonly effect: 'NoSchedule' }[];
}

interface OwnerPlan extends GuestPlan {
  readonly replicas: number;
  /** The nodes on which its first Pods run from the start. */
  readonly runsOn?: readonly string[];
}

export const isGuestAdmission = ({ change: { previous, object } }: Commit): boolean =>
  previous !== undefined && isGated(previous as Pod) && !isGated(object as Pod);

/** Nodes, teams and their Jobs and Deployments. An admitted Pod is bound to its nominated node. */
export class GuestCluster {
  readonly api: FakeApiServer;
  readonly #lostNodes = new Set<string | undefined>();
  /** The listener of each Pod's owner, by the Pod's uid. */
  readonly #owners = new Map<string | undefined, (commit: Commit) => void>();

  constructor(clock: Clock) {
    const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
    this.api = api;
    for (const ref of [DEPLOYMENTS, REPLICA_SETS, STATEFUL_SETS]) api.register({ ref });
    api.register({ ref: BATCH_JOBS, statusSubresource: true, keepsStatusOnCreate: true });
    api.admissions.add(gatePolicy(api));
    api.create(NAMESPACES, { metadata: { name: 'mezzo-system' } });
    const stopMsOf = (pod: Pod) => (this.#lostNodes.has(pod.spec?.nodeName) ? NEVER_MS : STOP_MS);
    pretendKubelet({ api, startMs: START_MS, stopMsOf });
    this.onPod((pod, commit) => {
      this.#owners.get(pod.metadata.uid)?.(commit);
      const node = pod.status?.nominatedNodeName;
      if (node && isGuestAdmission(commit))
        clock.setTimer(BIND_MS, () => tolerant(() => bindPod(api, keyOf(pod), node, {})));
    });
  }

  onPod(listener: (pod: Pod, commit: Commit) => void): void {
    this.api.onCommit((commit) => {
      if (commit.ref.plural === PODS.plural) listener(commit.change.object as Pod, commit);
    });
  }

  create(ref: ResourceRef, name: string, spec: object): void {
    const object = { apiVersion: API_VERSION, kind: ref.kind, metadata: { name }, spec };
    this.api.create(ref, object);
  }

  /** Creates a role and an admitted namespace of this name, and returns the name. */
  team(name: string, quota?: object): string {
    this.create(ROLES, name, { path: name });
    if (quota) this.create(QUOTAS, name, { role: name, ...quota });
    const [labels, annotations] = [{ 'mezzo.dev/admit': 'true' }, { 'mezzo.dev/role': name }];
    this.api.create(NAMESPACES, { metadata: { name, labels, annotations } });
    return name;
  }

  node(name: string, { cpus, gpus, labels, taints = [] }: NodePlan): string {
    const size = { cpu: `${cpus}`, memory: `${4 * cpus}Gi`, pods: '110' };
    const devices = gpus === undefined ? {} : { 'nvidia.com/gpu': `${gpus}` };
    const metadata = { name, labels: { 'kubernetes.io/hostname': name, ...labels } };
    this.api.create(NODES, nodeOf(name, { ...size, ...devices }, { metadata, spec: { taints } }));
    return name;
  }

  /** Makes nodes unreachable, and returns their Pods. These never finish terminating. */
  lose(nodes: readonly string[]): Pod[] {
    for (const node of nodes) {
      this.#lostNodes.add(node);
      setNodeReady(this.api, node, 'Unknown', this.api.clock.nowMs() - UNREACHABLE_MS);
    }
    const byNode = Map.groupBy(this.api.all(PODS) as Iterable<Pod>, (pod) => pod.spec?.nodeName);
    return nodes.flatMap((node) => byNode.get(node) ?? []);
  }

  job(namespace: string, name: string, plan: OwnerPlan): BatchJob {
    return new BatchJob(this.#ownerOptions(namespace, name, plan));
  }

  deployment(namespace: string, name: string, plan: OwnerPlan): Deployment {
    const deployment = new Deployment(this.#ownerOptions(namespace, name, plan));
    deployment.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    return deployment;
  }

  #ownerOptions(namespace: string, name: string, given: OwnerPlan): OwnerOptions {
    const { replicas, runsOn = [], ...plan } = given;
    const template = guestTemplate(name, { memGi: 1, stopSeconds: 28, ...plan });
    return { api: this.#apiOfOwner([...runsOn]), name, namespace, replicas, template };
  }

  /** An owner hears only of its own Pods, or each write would call ten thousand listeners. */
  #apiOfOwner(nodes: string[]): FakeApiServer {
    const { api } = this;
    let listener: (commit: Commit) => void;
    const own: Partial<FakeApiServer> = {
      clock: api.clock,
      peek: api.peek.bind(api),
      get: api.get.bind(api),
      patch: api.patch.bind(api),
      delete: api.delete.bind(api),
      onCommit: (given) => {
        listener = given;
      },
      create: (ref, object, sent) => {
        if (ref !== PODS) return api.create(ref, object, sent);
        const placed = { ...object, spec: { ...(object as Pod).spec, nodeName: nodes.shift() } };
        const pod = api.create(ref, placed, sent);
        this.#owners.set(pod.metadata.uid, listener);
        return pod;
      },
    };
    return own as FakeApiServer;
  }
}
