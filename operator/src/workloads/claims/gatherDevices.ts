import { amountOf } from '../../../../common/model/resources.ts';
import { ignoring, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import {
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
} from '../../../../common/schema/kubeKinds.ts';
import type {
  DeviceClass,
  DeviceTaintRule,
  Pod,
  PodResourceClaim,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
} from '../../../../common/schema/kubeObjects.ts';
import { podRequests, requestsAsked } from '../../../../common/schema/podRequests.ts';
import { mesosNameOf } from '../../../../common/schema/quantity.ts';
import { ONE_DEVICE } from '../../capacity/devices/devices.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { findObject } from '../../runtime/findObject.ts';
import type { World } from '../../runtime/world.ts';
import { WAITS_FOR_DEVICES } from '../../tasks/agentOfPod.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import { hostnameOf } from '../hostnameOf.ts';
import type { RevisionSpec } from '../revisionSpec.ts';
import type { ClaimsVerdict } from './decideClaims.ts';
import { decideDeviceCharge } from './decideDeviceCharge.ts';
import { decideDevices, type RequestedDevices } from './decideDevices.ts';
import type { ServedResource } from './extendedDevices.ts';

interface GatherDevicesOptions {
  readonly kube: Pick<KubeApi, 'get' | 'list'>;
  readonly world: World;
  readonly served?: readonly ServedResource[];
}

const FIELD = 'spec.podTemplate.spec.resourceClaims';

const faulty = (fault: string): ClaimsVerdict => ({
  fault,
  exceptWaiting: true,
  boundLater: true,
  oneByOne: false,
  constraints: [],
});

/**
 * Reads the device claims that a template names, and which devices are free. Returns undefined if
 * the template has no such claims.
 * `isStarting`: false if no task is about to start, in which case the devices are read only if
 * they count as resources.
 */
export async function gatherDevices(
  options: GatherDevicesOptions,
  namespace: string,
  template: RevisionSpec,
  isStarting: boolean,
): Promise<ClaimsVerdict | undefined> {
  const { spec } = podTemplateOf(template);
  const { resourceClaims = [] } = spec;
  const implied = (options.served ?? [])
    .filter(({ isCounted }) => !isCounted)
    .map((resource) => claimFor(resource, spec));
  if (resourceClaims.length + implied.length === 0) return undefined;
  const idle = { boundLater: true, oneByOne: false, constraints: [] };
  if (!isStarting && options.world.devices === undefined) return idle;
  const verdict = await readDevices(options, namespace, resourceClaims, implied);
  if (implied.length > 0)
    return { ...verdict, replaced: implied.map(({ name }) => mesosNameOf(name)) };
  // A task may end during these reads, and its successor must be charged as well.
  return isStarting || verdict.devices !== undefined ? verdict : idle;
}

/** Returns the claim that kube-scheduler will make for an extended resource. */
function claimFor({ name, className }: ServedResource, spec: Pod['spec']): RequestedDevices {
  const count = amountOf(requestsAsked(spec), mesosNameOf(name)) / ONE_DEVICE;
  const requests = [{ name, exactly: { deviceClassName: className, count } }];
  return { kind: 'the request', name, requests };
}

function waitingIn({ pods }: World, implied: readonly RequestedDevices[]): readonly Pod[] {
  const admitted = implied.flatMap(({ name }) =>
    pods
      .byIndex('unboundGuest', 'admitted')
      .filter((pod) => amountOf(podRequests(pod), mesosNameOf(name)) > 0),
  );
  const claiming = pods.byIndex(WAITS_FOR_DEVICES, WAITS_FOR_DEVICES);
  return [...claiming, ...admitted].filter((pod) => !hasEnded(pod));
}

async function readDevices(
  { kube, world }: GatherDevicesOptions,
  namespace: string,
  resourceClaims: readonly PodResourceClaim[],
  implied: readonly RequestedDevices[],
): Promise<ClaimsVerdict> {
  const waiting = waitingIn(world, implied);
  const found = await Promise.all(
    resourceClaims.map((entry) => findRequestedDevices(kube, { namespace, waiting }, entry)),
  );
  const asked = [...found.filter((result) => typeof result === 'object'), ...implied];
  const missing = found.find((result) => typeof result === 'string');
  if (missing !== undefined) return faulty(missing);
  const classes = new Map<string, DeviceClass>();
  for (const name of classNames(asked)) {
    const known = await findObject(kube.get<DeviceClass>(DEVICE_CLASSES, { name }));
    if (known === undefined)
      return faulty(
        `DeviceClass ${name}, requested by a claim in ${FIELD}, does not exist; create it`,
      );
    classes.set(name, known);
  }
  const { devices } = world;
  const [slices, claims, rules] = devices
    ? [
        { items: devices.slices.list() },
        { items: devices.claims.list() },
        { items: devices.taintRules.list() },
      ]
    : await Promise.all([
        kube.list<ResourceSlice>(RESOURCE_SLICES, {}),
        kube.list<ResourceClaim>(RESOURCE_CLAIMS, {}),
        // Kubernetes serves this version from 1.37 on.
        kube.list<DeviceTaintRule>(DEVICE_TAINT_RULES, {}).catch(ignoring('notFound', 'forbidden')),
      ]);
  const nodes = world.nodes.list().map(({ metadata: { name, labels = {} } }) => ({
    name,
    labels,
    hostname: hostnameOf(world, name),
  }));
  const facts = {
    asked,
    classes,
    slices: slices.items,
    taintRules: rules?.items ?? [],
    claims: claims.items,
    nodes,
    // A task that was created during the reads will take a device that they show as free.
    waiting: new Set([...waiting, ...waitingIn(world, implied)].map(({ metadata }) => metadata.uid))
      .size,
  };
  const verdict = decideDevices(facts);
  return devices ? decideDeviceCharge(verdict, facts, devices) : verdict;
}

interface ClaimLookup {
  readonly namespace: string;
  readonly waiting: readonly Pod[];
}

/**
 * Returns the devices that one `resourceClaims` entry requests, or an error message if its claim or
 * claim template is missing.
 */
async function findRequestedDevices(
  kube: GatherDevicesOptions['kube'],
  { namespace, waiting }: ClaimLookup,
  { resourceClaimName, resourceClaimTemplateName = '' }: PodResourceClaim,
): Promise<RequestedDevices | string> {
  if (resourceClaimName === undefined) {
    if (resourceClaimTemplateName === '')
      return `an entry of ${FIELD} has neither resourceClaimName nor resourceClaimTemplateName; check the spelling`;
    const key = { namespace, name: resourceClaimTemplateName };
    const found = await findObject(kube.get<ResourceClaimTemplate>(RESOURCE_CLAIM_TEMPLATES, key));
    if (found === undefined)
      return `ResourceClaimTemplate ${key.name} does not exist; create it, or correct resourceClaimTemplateName in ${FIELD}`;
    const requests = found.spec.spec.devices?.requests ?? [];
    return { kind: 'ResourceClaimTemplate', name: key.name, requests };
  }
  const key = { namespace, name: resourceClaimName };
  const shared = await findObject(kube.get<ResourceClaim>(RESOURCE_CLAIMS, key));
  if (shared === undefined || shared.metadata.deletionTimestamp !== undefined)
    return `ResourceClaim ${key.name} ${shared === undefined ? 'does not exist' : 'is being deleted'}; create it, or correct resourceClaimName in ${FIELD}`;
  const first = waiting.find(
    ({ metadata, spec }) =>
      metadata.namespace === namespace &&
      spec.resourceClaims?.some((entry) => entry.resourceClaimName === key.name),
  )?.metadata.name;
  const requests = shared.spec.devices?.requests ?? [];
  const asked: RequestedDevices = { kind: 'ResourceClaim', name: key.name, requests, shared };
  return first === undefined ? asked : { ...asked, waiting: first };
}

const classNames = (asked: readonly RequestedDevices[]): ReadonlySet<string> =>
  new Set(
    asked
      .filter((claim) => claim.shared?.status?.allocation === undefined)
      .flatMap((claim) => claim.requests)
      .flatMap(({ exactly, firstAvailable = [] }) => [
        ...(exactly === undefined ? [] : [exactly]),
        ...firstAvailable,
      ])
      .map((choice) => choice.deviceClassName),
  );
