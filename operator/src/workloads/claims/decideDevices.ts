import type { PlacementConstraint } from '../../../../common/model/job.ts';
import { taintText } from '../../../../common/model/taints.ts';
import type {
  DeviceClass,
  DeviceRequest,
  DeviceTaintRule,
  ResourceClaim,
  ResourceSlice,
} from '../../../../common/schema/kubeObjects.ts';
import { devicesOf } from '../../capacity/devices/devices.ts';
import { matchesNode } from '../../placement/podRules/nodeSelector.ts';
import type { ClaimsVerdict } from './decideClaims.ts';
import { type DeviceNode, DeviceRoom } from './deviceRoom.ts';

/**
 * The devices that a job's template requests, through either a ResourceClaim or a
 * ResourceClaimTemplate. With a ResourceClaimTemplate, each Pod gets its own claim, and so it does
 * for a guest's request of an extended resource that a DeviceClass provides.
 */
export interface RequestedDevices {
  readonly kind: 'ResourceClaim' | 'ResourceClaimTemplate' | 'the request';
  readonly name: string;
  readonly requests: readonly DeviceRequest[];
  /** The claim that all Pods share. If unset, each Pod gets its own claim. */
  readonly shared?: ResourceClaim;
  /** Pod name of a task that is waiting for kube-scheduler to bind it and allocate this claim. */
  readonly waiting?: string;
}

export interface DeviceFacts {
  readonly asked: readonly RequestedDevices[];
  readonly classes: ReadonlyMap<string, DeviceClass>;
  readonly slices: readonly ResourceSlice[];
  readonly taintRules?: readonly DeviceTaintRule[];
  /** All claims of the cluster. */
  readonly claims: readonly ResourceClaim[];
  readonly nodes: readonly (DeviceNode & { readonly hostname: string })[];
  /** Number of tasks that are waiting for kube-scheduler to allocate their devices. */
  readonly waiting: number;
}

/**
 * Maximum number of Pods that can share one ResourceClaim.
 * Source: Kubernetes `ResourceClaimReservedForMaxSize`.
 */
const MAX_PODS_PER_CLAIM = 256;

/**
 * Decides where tasks that request devices may start, and how many may start. kube-scheduler
 * allocates the devices when it binds a task. Tasks that are not bound yet count against the free
 * devices, so that no task occupies an agent while it waits for a device.
 * Source: Kubernetes `pkg/scheduler/framework/plugins/dynamicresources`.
 */
export function decideDevices(facts: DeviceFacts): ClaimsVerdict {
  const { asked, classes, slices, taintRules, claims, nodes, waiting } = facts;
  const open = asked.filter((claim) => allocationOf(claim) === undefined);
  const requests = open.flatMap((claim) => claim.requests);
  const room = new DeviceRoom(devicesOf(slices, taintRules), claims, requests, classes);
  const reached = nodes.filter((node) => asked.every((claim) => isReached(claim, node)));
  const able = reached.filter((node) => room.tasksOn(node, false) > 0);
  const free = reached.map((node) => room.tasksOn(node, true));
  const most = Math.min(sum(free), room.tasksOn(undefined, true)) - waiting;
  const what = asked.map(({ kind, name }) => `${kind} ${name}`).join(' and ');
  const on = (hosts: DeviceFacts['nodes']): readonly PlacementConstraint[] => [
    {
      attribute: 'hostname',
      operator: 'In',
      values: hosts.map((host) => host.hostname),
      devices: what,
    },
  ];
  const taint = room.taintOn(undefined);
  const tainted = taint
    ? `; some devices have the taint ${taintText(taint)}: remove it, or tolerate it in the claim's request`
    : '';
  const busy =
    asked.map(busyWith).find((message) => message !== undefined) ??
    whyNoneFree(what, most, tainted);
  return {
    ...(able.length > 0
      ? {}
      : {
          fault: `no node has the devices that ${what} asks for; list the available devices with kubectl get resourceslices${tainted}`,
        }),
    // A device driver offers no devices while it restarts, so do not kill the tasks that are
    // already waiting.
    exceptWaiting: true,
    ...(busy === undefined ? {} : { busy }),
    ...(Number.isFinite(most) ? { most: Math.max(most, 0) } : {}),
    boundLater: true,
    oneByOne: open.some((claim) => claim.shared !== undefined),
    constraints: on(reached.filter((_, index) => (free[index] ?? 0) > 0)),
    onceFreed: on(able),
    ...(taint && {
      tainted: able.filter((node) => room.taintOn(node)).map((node) => node.hostname),
    }),
  };
}

const allocationOf = ({ shared }: RequestedDevices) => shared?.status?.allocation;

function isReached(asked: RequestedDevices, node: DeviceNode): boolean {
  const selector = allocationOf(asked)?.nodeSelector;
  return selector === undefined || matchesNode(selector.nodeSelectorTerms, node);
}

function busyWith({ name, shared, waiting }: RequestedDevices): string | undefined {
  if (shared === undefined) return undefined;
  if (shared.status?.allocation === undefined)
    return (
      waiting &&
      `ResourceClaim ${name} is waiting for the devices that are being allocated for Pod ${waiting}`
    );
  const { reservedFor = [] } = shared.status;
  return reservedFor.length < MAX_PODS_PER_CLAIM
    ? undefined
    : `ResourceClaim ${name} is used by ${MAX_PODS_PER_CLAIM} Pods, the maximum; use a ResourceClaimTemplate, or another claim`;
}

const whyNoneFree = (what: string, most: number, tainted: string): string | undefined =>
  most > 0
    ? undefined
    : `no devices are free for ${what}; stop the Pods that use them, or add nodes with such devices${tainted}`;

const sum = (numbers: readonly number[]): number => numbers.reduce((all, value) => all + value, 0);
