import { LABEL } from '../../common/model/labels.ts';
import { sumOf } from '../../common/model/resources.ts';
import type { Journal } from '../../common/ports/journal.ts';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { KIND_TABLE } from '../../common/schema/kindTable.ts';
import {
  BATCH_JOBS,
  CONFIG_MAPS,
  CONTROLLER_REVISIONS,
  DEPLOYMENTS,
  DISRUPTION_BUDGETS,
  LEASES,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  REPLICA_SETS,
  ROLE_BINDINGS,
  SERVICES,
  STATEFUL_SETS,
} from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import type { AgentObject, PoolObject, ReservationObject } from '../../common/schema/mezzoKinds.ts';
import { formatResources, parseResources } from '../../common/schema/quantity.ts';
import { JournalBuffer } from '../../operator/src/journal/journalBuffer.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import type { Lease } from '../../operator/src/runtime/lease.ts';
import { hostGuests } from '../simulation/guests/controllers.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { NO_METRICS, nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { type ConfigChanges, startOperatorIn, WHOLE_CONFIG } from '../support/testOperator.ts';
import { type Release, storedObjects } from './release.ts';

/** Kinds whose objects Mezzo creates, owns or follows, and the owners of guests. */
export const STORED_KINDS: readonly ResourceRef[] = [
  ...KIND_TABLE.map(({ ref }) => ref),
  NAMESPACES,
  DEPLOYMENTS,
  REPLICA_SETS,
  STATEFUL_SETS,
  BATCH_JOBS,
  PERSISTENT_VOLUMES,
  PERSISTENT_VOLUME_CLAIMS,
  CONTROLLER_REVISIONS,
  SERVICES,
  CONFIG_MAPS,
  DISRUPTION_BUDGETS,
  ROLE_BINDINGS,
  PODS,
];

export interface StoredCluster {
  readonly api: FakeApiServer;
  readonly clock: FakeClock;
  readonly operator: Operator;
  /** What the operator said was impossible: ways that a task cannot go. */
  readonly illegal: readonly string[];
  stop(): Promise<void>;
}

/**
 * Today's operator over what a release had stored, from the second in which it takes the lead: the release's own operator
 * fell silent at once after it was stored. Nodes and their kubelets go on; time is simulated.
 */
export async function openStoredCluster(
  objects: readonly KubeObject[],
  journal?: Journal,
  config?: ConfigChanges,
): Promise<StoredCluster> {
  const lease = objects.find(({ kind }) => kind === 'Lease') as KubeObject & {
    readonly spec: { readonly renewTime: string };
  };
  const clock = new FakeClock({ startMs: Date.parse(lease.spec.renewTime) });
  const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  hostGuests(api);
  void new GarbageCollector(api, clock, () => 1_000);
  const agents = objects.filter(({ kind }) => kind === 'Agent') as AgentObject[];
  for (const agent of agents) api.restore(NODES, nodeUnder(agent, objects));
  for (const ref of [...STORED_KINDS, LEASES])
    for (const object of objects) if (object.kind === ref.kind) api.restore(ref, object);
  // Tasks of cron jobs end; all others run until they are stopped.
  const isBounded = ({ metadata }: Pod) => metadata.labels?.[LABEL.jobKind] === 'AdhocJob';
  pretendKubelet({
    api,
    startMs: 500,
    stepsOf: (pod) => (isBounded(pod) ? [{ afterMs: 1_000, exitCode: 0 }] : []),
  });
  const illegal: string[] = [];
  const buffer =
    journal &&
    new JournalBuffer({
      journal,
      clock,
      log: silentLog,
      scheduler: WHOLE_CONFIG.identity,
      onLost: () => undefined,
    });
  const operator = await startOperatorIn(api, clock, {
    ...(buffer && { journal: buffer }),
    config: { runner: { image: 'mezzo:today', maxBytes: 2 ** 30, volume: 'copy' }, ...config },
    metrics: { ...NO_METRICS, illegalTransition: (from, to) => illegal.push(`${from} to ${to}`) },
  });
  return {
    api,
    clock,
    operator,
    illegal,
    stop: async () => {
      await Promise.all([operator.stop(), buffer?.stop(), clock.advance(1_000)]);
    },
  };
}

/** Opens the objects of a release a second before a distant time, without simulating the days between. */
export async function openShortlyBefore(release: Release, atMs: number): Promise<StoredCluster> {
  const renewTime = new Date(atMs - 60_000).toISOString();
  const objects = (await storedObjects(release)).map((object) =>
    object.kind === 'Lease'
      ? { ...object, spec: { ...(object as Lease).spec, renewTime } }
      : object,
  );
  const cluster = await openStoredCluster(objects);
  await cluster.clock.advance(atMs - 1_000 - cluster.clock.nowMs());
  return cluster;
}

/** Returns the node labels that put an agent into a pool, such as `reserved` or `kind/spot`. */
function poolLabels(pool: string, pools: readonly PoolObject[]): Record<string, string> {
  const [name, value = ''] = pool.split('/');
  const { selector, byLabel } = pools.find(({ metadata }) => metadata.name === name)?.spec ?? {};
  return { ...selector, ...(byLabel && { [byLabel]: value }) };
}

/** The node an agent stands for; nodes are not Mezzo's and not among what it stored. Pods name theirs. */
function nodeUnder({ metadata, status }: AgentObject, objects: readonly KubeObject[]): Node {
  const all = (wanted: string) => objects.filter(({ kind }) => kind === wanted);
  const [pods, pools] = [all('Pod') as Pod[], all('Pool') as PoolObject[]];
  const reservations = all('Reservation') as ReservationObject[];
  const selected = reservations
    .filter((reservation) => reservation.status?.agents?.includes(metadata.name))
    .flatMap(({ spec }) => Object.entries(spec.selector ?? {}));
  // An agent's capacity leaves out the room of its suspended Reservations.
  const suspended = reservations
    .filter((reservation) => reservation.status?.suspended?.includes(metadata.name))
    .map(({ spec }) => spec.resources);
  const capacity = sumOf([status?.capacity, ...suspended].map(parseResources));
  const { cpus = '', mem = '', disk = '' } = formatResources(capacity);
  const amounts = { cpu: cpus, memory: mem, 'ephemeral-storage': disk, pods: '110' };
  const onIt = pods.find(({ spec }) => spec.nodeName === metadata.name);
  const place = Object.entries(onIt?.metadata.labels ?? {}).filter(([label]) =>
    label.startsWith('topology.kubernetes.io/'),
  );
  const labels = {
    ...Object.fromEntries([...place, ...selected]),
    ...poolLabels(status?.pool ?? '', pools),
    'kubernetes.io/os': 'linux',
    'kubernetes.io/hostname': metadata.name,
  };
  const [owner] = metadata.ownerReferences ?? [];
  const node = nodeOf(metadata.name, amounts);
  const isCordoned = status?.conditions?.some(({ reason }) => reason === 'NodeCordoned');
  return {
    ...node,
    metadata: { ...node.metadata, labels, uid: owner?.uid ?? '' },
    ...(isCordoned && { spec: { ...node.spec, unschedulable: true } }),
  };
}
