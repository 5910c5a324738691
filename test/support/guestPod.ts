import { ADMISSION_GATE, ADMITTED_AS, type Guest, NO_INSTANCE } from '../../common/model/guest.ts';
import { rolePath } from '../../common/model/ids.ts';
import { isoTime } from '../../common/model/timestamps.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { GuestPod } from '../../operator/src/guests/rules/members.ts';
import type { AdmittedAs } from '../../operator/src/tasks/admittedAs.ts';

/** The life of a guest. `admitted` has no gate and no node, and `starting` is bound but unready. */
export type Phase =
  | 'gated'
  | 'admitted'
  | 'unschedulable'
  | 'starting'
  | 'ready'
  | 'leaving'
  | 'succeeded'
  | 'failed';

export interface GuestShape {
  /** `Kind/name`, or empty for a Pod without a controller. Default: `Deployment/web`. */
  readonly owner?: string;
  /** The hash of the template. Default: `new`. */
  readonly revision?: string;
  readonly cpus?: number;
  readonly createdMs?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** Records an admission on the Pod, with these terms. */
  readonly admittedAs?: Partial<AdmittedAs>;
  readonly metadata?: Partial<Pod['metadata']>;
  readonly spec?: Partial<Pod['spec']>;
  readonly status?: Pod['status'];
  readonly guest?: Partial<Guest>;
}

const READY = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } as const;
const REFUSED = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable' } as const;
const STATUSES = {
  gated: { phase: 'Pending' },
  admitted: { phase: 'Pending' },
  unschedulable: { phase: 'Pending', conditions: [REFUSED] },
  starting: { phase: 'Pending' },
  ready: READY,
  leaving: READY,
  succeeded: { phase: 'Succeeded' },
  failed: { phase: 'Failed' },
} as const satisfies Record<Phase, unknown>;

function controllerFor(owner: string, revision: string) {
  const [kind = '', name = ''] = owner.split('/');
  const named =
    kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-${revision}` } : { kind, name };
  const apiVersion = kind === 'Job' ? 'batch/v1' : 'apps/v1';
  return { ...named, apiVersion, uid: `uid-${named.name}`, controller: true };
}

/** A preemptible guest of role `web` with one CPU, as the cache holds it. Its uid is its name. */
export function guestPod(name: string, phase: Phase, shape: GuestShape = {}): GuestPod {
  const { owner = 'Deployment/web', revision = 'new', cpus = 1, createdMs = 0 } = shape;
  const [kind = '', ownerName = 'unowned'] = (owner || 'Pod').split('/');
  const isGated = phase === 'gated';
  const hasNode = !isGated && phase !== 'admitted' && phase !== 'unschedulable';
  const terms = { role: 'web', tier: 'preemptible', priority: 0, set: 'set' } as const;
  const record = { ...terms, uid: name, instance: 0, at: isoTime(createdMs), ...shape.admittedAs };
  return {
    metadata: {
      name,
      namespace: 'apps',
      uid: name,
      creationTimestamp: isoTime(createdMs),
      labels: { 'pod-template-hash': revision, ...shape.labels },
      annotations: {
        ...(shape.admittedAs && { [ADMITTED_AS]: JSON.stringify(record) }),
        ...shape.annotations,
      },
      ownerReferences: owner === '' ? [] : [controllerFor(owner, revision)],
      ...(phase === 'leaving' && { deletionTimestamp: isoTime(createdMs + 30_000) }),
      ...shape.metadata,
    },
    spec: {
      containers: [{ name: 'app', image: 'app', resources: { requests: { cpu: String(cpus) } } }],
      ...(kind === 'Job' && { restartPolicy: 'Never' }),
      ...(isGated && { schedulingGates: [{ name: ADMISSION_GATE }] }),
      ...(hasNode && { nodeName: 'node-1' }),
      ...shape.spec,
    },
    status: { ...STATUSES[phase], ...shape.status },
    guest: {
      ...terms,
      role: rolePath(terms.role),
      owner: { kind, name: ownerName },
      instance: NO_INSTANCE,
      isWaiting: isGated,
      admittedAtMs: isGated ? undefined : createdMs,
      hasOwnNode: false,
      isEvictable: hasNode,
      isLost: false,
      ...shape.guest,
    },
  };
}

/** Returns the names of Pods, or of the Pods of tasks, with spaces between them. */
export const namesOf = (all: Iterable<Pod | { readonly pod: Pod }> = []): string =>
  Array.from(all, (each) => ('pod' in each ? each.pod : each).metadata.name).join(' ');
