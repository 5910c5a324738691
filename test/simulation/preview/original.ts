import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { type ClusterChange, policyKindOf } from '../../../common/schema/changePreview.ts';
import { NAMESPACES, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  API_VERSION,
  MAINTENANCE_WINDOWS,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { configOf } from '../../../operator/src/configOf.ts';
import { parseFlags } from '../../../operator/src/flags.ts';
import { GarbageCollector } from '../../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../support/fakeApiServer.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { startOperatorIn } from '../../support/testOperator.ts';
import { BatchJob, Deployment, hostGuests, StatefulSet } from '../guests/controllers.ts';
import { isActive } from '../guests/guestFacts.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { SeededKubelets } from '../kubelet.ts';
import { applyChange, buildJobSpec, type JobPlan } from '../model/changes.ts';
import { startDisruptionController } from '../model/disruptionController.ts';
import { previewOf } from './previewOf.ts';

export const mezzo = (kind: string, name: string, spec: object): KubeObject =>
  ({ apiVersion: API_VERSION, kind, metadata: { name }, spec }) as KubeObject;

export const namespaceOf = (name: string, labels: Record<string, string>): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, labels },
});

export const managedBy = (role: string) => ({ 'mezzo.dev/admit': 'true', 'mezzo.dev/role': role });

interface Plan {
  /** The CPUs of each node. */
  readonly nodes: readonly number[];
  /** The operator's flags. */
  readonly args: readonly string[];
  readonly seed?: string;
  /** A webhook adds a sidecar of this size to each Pod. */
  readonly sidecar?: string | undefined;
}

export type Original = Awaited<ReturnType<typeof startOriginal>>;

/**
 * Starts a cluster with the roles a, b and c, each with a managed namespace. Unlike the copy, it has
 * controllers that work from templates, a real webhook, and kubelets with random delays and clocks.
 */
export async function startOriginal({ nodes, args, seed = '', sidecar }: Plan) {
  const clock = new FakeClock();
  const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  const rng = createSeededRng(`delays ${seed}`);
  const kubelets = new SeededKubelets(api, rng);
  hostGuests(api);
  startDisruptionController(api);
  void new GarbageCollector(api, clock, () => rng.int(2_000));
  api.admissions.add((object, { ref, old }) => {
    if (sidecar === undefined || ref !== PODS || old !== undefined) return object;
    const resources = { requests: { cpu: sidecar } };
    const initContainers = [{ name: 'proxy', image: 'proxy', restartPolicy: 'Always', resources }];
    return { ...object, spec: { ...(object as Pod).spec, initContainers } };
  });
  const addNode = (name: string, cpus: number) =>
    applyChange(api, kubelets, { kind: 'node', name, cpus });
  for (const [at, cpus] of nodes.entries()) addNode(`node-${at + 1}`, cpus);
  for (const name of ['a', 'b', 'c'])
    put(api, mezzo('Role', name, { path: name }), namespaceOf(name, managedBy(name)));
  api.create(NAMESPACES, { metadata: { name: 'mezzo-system' } });
  const flags = parseFlags([...args, '--without-agents']);
  if (!flags.ok) throw new Error(flags.refusal);
  const { workSliceMs: _slice, ...config } = configOf(flags.value, 'original');
  await startOperatorIn(api, clock, { config, recounts: false });
  return {
    api,
    clock,
    put: (...objects: KubeObject[]) => put(api, ...objects),
    preview: (change: Partial<ClusterChange>) => previewOf(api, change, args),
    /** A guest is a Deployment, a Job or with `isStateful` a StatefulSet, in its role's namespace. */
    submit(job: JobPlan & { readonly isStateful?: boolean }): void {
      const {
        name,
        role,
        instances: replicas,
        isGuest,
        isAdhoc,
        isStateful,
        tier,
        priority,
        cpus,
      } = job;
      const own = { metadata: { name, namespace: role }, spec: buildJobSpec(job) };
      if (!isGuest) return void api.create(isAdhoc ? ADHOC_JOBS : SERVICE_JOBS, own);
      const { runSeconds, pools } = job;
      const template = guestTemplate(name, {
        cpus,
        tier: tier ?? 'preemptible',
        priority: priority ?? 0,
        ...(runSeconds && { runSeconds }),
        ...(pools && { pools }),
      });
      const Owner = isStateful ? StatefulSet : isAdhoc ? BatchJob : Deployment;
      void new Owner({ api, name, namespace: role, replicas, template });
    },
    apply({ objects = [], removeNodes = [], addNodes = [] }: Partial<ClusterChange>): void {
      put(api, ...objects);
      for (const name of removeNodes) applyChange(api, kubelets, { kind: 'nodeLeaves', name });
      for (const like of addNodes) addNode(`${like}-new-1`, nodes[Number(like.slice(5)) - 1] ?? 0);
    },
    /** Returns each Pod that loses its node within `seconds` as `namespace/name rule`. */
    async stopsWithin(seconds: number, begin: () => void): Promise<readonly string[]> {
      const stops = logStops(api);
      begin();
      await clock.advance(1000 * seconds);
      return [...stops];
    },
  };
}

function put(api: FakeApiServer, ...objects: readonly KubeObject[]): void {
  for (const object of objects) {
    const ref = policyKindOf(object) ?? PODS;
    const stored = api.peek(ref, object.metadata);
    if (stored === undefined) api.create(ref, object);
    else
      api.update(ref, {
        ...stored,
        ...object,
        metadata: { ...stored.metadata, ...object.metadata },
      });
  }
}

/** Takes the rule from `status.preempted`, which the preview does not read. */
function logStops(api: FakeApiServer): readonly string[] {
  const [stops, rules] = [[] as string[], new Map<string, string>()];
  const fromMs = api.clock.nowMs() - 1_000;
  const pods = ([...api.all(PODS)] as Pod[]).filter((pod) => isActive(pod) && pod.spec.nodeName);
  const placed = new Set(pods.map(({ metadata }) => metadata.uid));
  const otherRule = ({ spec: { nodeName = '' }, status }: Pod): string => {
    if (status?.conditions?.some(({ reason }) => reason === 'PreemptionByScheduler'))
      return 'PreemptionByScheduler';
    if (api.peek(NODES, { name: nodeName }) === undefined) return 'NodeRemoved';
    return JSON.stringify([...api.all(MAINTENANCE_WINDOWS)]).includes(nodeName) ? 'Drain' : 'other';
  };
  api.onCommit(({ ref, change: { type, object } }) => {
    const { status } = object as {
      status?: { preempted?: Record<'pod' | 'rule' | 'at', string>[] };
    };
    for (const { pod, rule, at } of status?.preempted ?? [])
      if (Date.parse(at) >= fromMs) rules.set(pod, rule);
    const pod = object as Pod;
    if (ref !== PODS || (type !== 'deleted' && isActive(pod)) || !placed.delete(pod.metadata.uid))
      return;
    const key = `${pod.metadata.namespace}/${pod.metadata.name}`;
    stops.push(`${key} ${rules.get(key) ?? otherRule(pod)}`);
  });
  return stops;
}
