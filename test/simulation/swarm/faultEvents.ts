import { keyOf } from '../../../common/model/keys.ts';
import {
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STORAGE_CLASSES,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { QUOTAS, SERVICE_JOBS, type ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { tolerant } from '../../support/fakeApiServer.ts';
import { setNodeReady } from '../fleet.ts';
import {
  BatchJob,
  Buildbot,
  Deployment,
  SparkApplication,
  StatefulSet,
} from '../guests/controllers.ts';
import { type GuestPlan, guestTemplate } from '../guests/guestPlan.ts';
import type { PodOwner } from '../guests/podOwner.ts';
import { resize } from '../guests/resize.ts';
import { NAMESPACE, TOLERANT_UPDATE, task } from '../jobs.ts';
import { editService, type JobPlan } from '../model/changes.ts';
import { isMezzo } from '../podFacts.ts';
import type { Replica } from '../replica.ts';
import type { Stage } from '../stage.ts';

/** kube-controller-manager marks a silent node as unreachable after this time. */
const MONITOR_GRACE_MS = 40_000;
/** A Pod that is deleted this soon after its exit may look as if the deletion had ended it. */
const ambiguousMsOf = ({ spec }: Pod): number =>
  1000 * (Math.max(5, spec.terminationGracePeriodSeconds ?? 0) + 6);
/** The value that makes a spec unreadable. */
export const UNREADABLE = 'many';
const BY_USER = { by: 'user' };
const CONTROLLERS = { BatchJob, Buildbot, Deployment, SparkApplication, StatefulSet };
const ADMIT = { 'mezzo.dev/admit': 'true' };
const OF_GUESTS = { 'mezzo.dev/role': 'guests' };
// biome-ignore format: a table
const TENANT_NAMESPACES = {
  admitted: { annotations: OF_GUESTS, labels: ADMIT },
  counted: { annotations: OF_GUESTS },
  stores: { annotations: { 'mezzo.dev/role': 'stores' }, labels: { ...ADMIT, 'mezzo.dev/protect-stateful': 'true' } },
  'kube-system': {},
};

/** The parts of a run that these events change. */
interface Run {
  readonly stage: Stage;
  readonly plans: Map<string, JobPlan>;
  readonly tenants: Map<string, PodOwner>;
}

type Strike = (replica: Replica, forMs: number, stage: Stage) => void;

const partition =
  (how: 'refused' | 'swallowed'): Strike =>
  ({ network }, forMs, { clock }) => {
    network?.partition(how);
    clock.setTimer(forMs, () => network?.heal());
  };

const STRIKES = {
  kill: (replica, forMs, stage) => stage.killOperator(replica, forMs),
  pause: (replica, forMs, { clock }) => {
    replica.clock.pause();
    clock.setTimer(forMs, () => replica.clock.resume());
  },
  refuseCalls: partition('refused'),
  swallowCalls: partition('swallowed'),
  /** It lasts until the operator notices it. */
  silenceWatches: ({ network }) => network?.silenceWatches(),
} satisfies Record<string, Strike>;

/** The faults of machines and networks, and what careless users and other controllers do. */
export type FaultEvent =
  | {
      readonly kind: 'fault';
      readonly how: keyof typeof STRIKES;
      /** `writer` is the leader, while its next write of a Pod is in flight. */
      readonly hits: 'leader' | 'writer' | 'standby' | 'all';
      readonly seconds: number;
    }
  | { readonly kind: 'compact' | 'deleteEndedPods' }
  /** The node is cut off. Its containers survive, unless it reboots. */
  | {
      readonly kind: 'nodeOutage';
      readonly name: string;
      readonly seconds: number;
      readonly reboots: boolean;
    }
  /** The stored spec is invalid for a while, as after a change of the schema. */
  | {
      readonly kind: 'unreadable';
      readonly of: 'service' | 'quota';
      readonly name: string;
      readonly seconds: number;
    }
  /** The image `broken` exits at once, so that the service must roll back. */
  | { readonly kind: 'image'; readonly name: string; readonly image: string }
  /** `recreate` deletes a service, and applies it again. `claim` waits for its first Pod. */
  | { readonly kind: 'recreate' | 'claim'; readonly name: string }
  /** A controller whose Pods get their terms from their namespace. */
  | ({
      readonly kind: 'tenant';
      readonly name: string;
      readonly controller: keyof typeof CONTROLLERS;
      readonly namespace: keyof typeof TENANT_NAMESPACES;
      readonly replicas: number;
    } & GuestPlan)
  | { readonly kind: 'tenantDoes'; readonly name: string; readonly what: keyof typeof DEEDS };

const DEEDS = {
  scaleUp: (owner) => owner.scale(owner.replicas + 1),
  scaleDown: (owner) => owner.scale(Math.max(0, owner.replicas - 1)),
  rollOut: (owner) =>
    (owner instanceof Deployment || owner instanceof StatefulSet) && owner.rollOut(),
  deletePod: (owner) => owner.pods[0] && owner.deletePod(owner.pods[0]),
  evictPod: (owner) => owner.running[0] && owner.evictPod(owner.running[0]),
  grow: ({ running: [pod] }, { api }) => pod && resize(api, pod, '50m'),
  leave: (owner) => owner.remove(),
  /**
   * Each Pod is replaced once by one of the same name, between its nomination and its admission.
   */
  replaceNominated(owner, { api, clock }) {
    const replaced = new Set<string>();
    api.onCommit(({ change }) => {
      const pod = owner.gated.find(({ metadata }) => metadata.uid === change.object.metadata.uid);
      if (!pod?.status?.nominatedNodeName || replaced.has(pod.metadata.name)) return;
      replaced.add(pod.metadata.name);
      clock.setTimer(0, () => (owner as StatefulSet).recreate(pod));
    });
  },
} satisfies Record<string, (owner: PodOwner, stage: Stage) => unknown>;

const finishedMsOf = ({ status }: Pod): number =>
  Date.parse(status?.containerStatuses?.[0]?.state?.terminated?.finishedAt ?? '');

const serviceOf = ({ api }: Stage, name: string) =>
  api.peek(SERVICE_JOBS, { name, namespace: NAMESPACE }) as ServiceJobObject | undefined;

export const FAULT_EVENTS: {
  readonly [Kind in FaultEvent['kind']]: (run: Run, event: FaultEvent & { kind: Kind }) => void;
} = {
  fault({ stage }, { how, hits, seconds }) {
    const { replicas } = stage;
    const targets = hits === 'standby' ? replicas.slice(1) : replicas.slice(0, 1);
    for (const replica of hits === 'all' ? replicas : targets) {
      const strike = (): void => {
        if (hits === 'writer') stage.history.record('==>', `${how} in mid-write`);
        stage.disturb(seconds * 1000);
        STRIKES[how](replica, seconds * 1000, stage);
      };
      if (hits === 'writer') replica.inMidWrite = strike;
      else strike();
    }
  },
  compact: ({ stage }) => stage.api.compact(),
  deleteEndedPods({ stage: { api, kubelets } }) {
    for (const pod of ([...api.all(PODS)] as Pod[]).filter(isMezzo)) {
      // A node whose clock is behind reports an exit as older than it is.
      const endMs = finishedMsOf(pod) - Math.min(0, kubelets.skewMsOf(pod.spec.nodeName));
      if (api.clock.nowMs() - endMs > ambiguousMsOf(pod))
        tolerant(() => api.delete(PODS, keyOf(pod), { by: 'pod-gc' }));
    }
  },
  nodeOutage({ stage }, { name, seconds, reboots }) {
    const { api, clock, kubelets } = stage;
    if (!kubelets.isUp(name)) return;
    kubelets.cutOff(name);
    if (seconds * 1000 > MONITOR_GRACE_MS)
      clock.setTimer(
        MONITOR_GRACE_MS,
        () => kubelets.isUp(name) || setNodeReady(api, name, 'Unknown', clock.nowMs()),
      );
    stage.disturb(seconds * 1000, () => {
      setNodeReady(api, name, 'True', clock.nowMs());
      kubelets.comeBack(name, reboots);
    });
  },
  unreadable({ stage }, { of, name, seconds }) {
    const { api } = stage;
    const [ref, key, field] =
      of === 'quota'
        ? [QUOTAS, { name }, 'limits']
        : [SERVICE_JOBS, { name, namespace: NAMESPACE }, 'instances'];
    const read = () => (api.peek(ref, key) as { spec?: Record<string, unknown> } | undefined)?.spec;
    const spec = read();
    if (spec === undefined || spec[field] === UNREADABLE) return;
    api.forceSpec(ref, key, { ...spec, [field]: UNREADABLE }, BY_USER);
    stage.disturb(
      seconds * 1000,
      () => read()?.[field] === UNREADABLE && api.forceSpec(ref, key, spec, BY_USER),
    );
  },
  image({ stage }, { name, image }) {
    const { spec, status } = serviceOf(stage, name) ?? {};
    const isBroken = image === 'broken';
    if (
      typeof spec?.instances !== 'number' ||
      (isBroken && !status?.revisions?.some(({ good }) => good))
    )
      return;
    const { env } = task(image, 0, isBroken ? { seconds: 1, exitCode: 1 } : undefined);
    // A Pod that has exited must not count as healthy because its event is late.
    const strict = {
      watchSeconds: 30,
      maxPerInstanceFailures: 0,
      maxFailedInstances: 0,
      rollbackOnFailure: true,
    };
    const update = isBroken ? strict : { watchSeconds: 2, ...TOLERANT_UPDATE };
    stage.apply([editService(name, { template: { image, env }, update })]);
  },
  recreate({ stage, plans }, { name }) {
    const plan = plans.get(name);
    stage.apply([{ kind: 'delete', of: 'service', name }]);
    if (plan && !serviceOf(stage, name)) stage.apply([{ kind: 'job', ...plan }]);
  },
  claim({ stage: { api } }, { name }) {
    const storage = { metadata: { name }, volumeBindingMode: 'WaitForFirstConsumer' };
    const spec = { accessModes: ['ReadWriteMany'], storageClassName: name };
    const claim = { metadata: { name, namespace: NAMESPACE }, spec, status: { phase: 'Pending' } };
    api.create(STORAGE_CLASSES, storage);
    api.create(PERSISTENT_VOLUME_CLAIMS, claim, BY_USER);
  },
  tenant({ stage: { api }, tenants }, { name, controller, namespace, replicas, ...plan }) {
    const metadata = { name: namespace, ...TENANT_NAMESPACES[namespace] };
    if (!api.peek(NAMESPACES, metadata)) api.create(NAMESPACES, { metadata });
    const template = guestTemplate(name, { cpus: 0.025, ...plan });
    tenants.set(name, new CONTROLLERS[controller]({ api, name, namespace, replicas, template }));
  },
  tenantDoes({ stage, tenants }, { name, what }) {
    const owner = tenants.get(name);
    if (owner !== undefined) DEEDS[what](owner, stage);
  },
};
