import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { DEVICE_CLASSES } from '../../../../common/schema/kubeKinds.ts';
import type { DeviceClass } from '../../../../common/schema/kubeObjects.ts';
import { mesosNameOf } from '../../../../common/schema/quantity.ts';
import { claimOnlyAttribute } from '../../capacity/devices/devices.ts';
import type { World } from '../../runtime/world.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { RevisionSpec } from '../revisionSpec.ts';
import type { ClaimsVerdict } from './decideClaims.ts';

/**
 * Every DeviceClass has an implicit extended resource name with this prefix. The class may also
 * define an explicit name.
 */
const DEVICE_CLASS_PREFIX = 'deviceclass.resource.kubernetes.io/';

/**
 * Detects a requested extended resource that no agent has because a DeviceClass provides it, and
 * returns an explanation. Only kube-scheduler can turn such a resource name into a claim. Calls the
 * API server only for resource names that no node advertises.
 */
export async function whyNoExtendedResource(
  { kube, world }: { readonly kube: Pick<KubeApi, 'list'>; readonly world: Pick<World, 'nodes'> },
  template: RevisionSpec,
): Promise<ClaimsVerdict | undefined> {
  const unknown = extendedResourcesOf(template).filter((name) => !isAdvertised(world, name));
  if (unknown.length === 0) return undefined;
  const classes = await listClasses(kube);
  for (const name of unknown) {
    const found = classProviding(classes, name);
    if (found === undefined) continue;
    const fault =
      `${name} is provided by DeviceClass ${found}, whose devices a job must request with a claim: remove this resource and ` +
      'name a ResourceClaimTemplate of this class in spec.podTemplate.spec.resourceClaims';
    return { fault, exceptWaiting: true, oneByOne: false, constraints: [] };
  }
  return undefined;
}

/** An extended resource that a guest requests, and that kube-scheduler serves from a DeviceClass. */
export interface ServedResource {
  /** The name as in the Pod. */
  readonly name: string;
  readonly className: string;
  /** True if the agents count the devices of the class under this name, like any other resource. */
  readonly isCounted: boolean;
}

/**
 * Returns the resources of a guest that a DeviceClass provides. A name that some node advertises is
 * left out, unless the devices of the class count under the same name.
 * Source: Kubernetes KEP-5004, `DRAExtendedResource`.
 */
export async function gatherServedResources(
  { kube, world }: { readonly kube: Pick<KubeApi, 'list'>; readonly world: World },
  template: RevisionSpec,
): Promise<readonly ServedResource[]> {
  const { byClass = {} } = world.devices ?? {};
  const names = extendedResourcesOf(template).filter(
    (name) => Object.values(byClass).includes(mesosNameOf(name)) || !isAdvertised(world, name),
  );
  const classes = names.length === 0 ? [] : await listClasses(kube);
  return names.flatMap((name) => {
    const className = classProviding(classes, name);
    if (className === undefined) return [];
    const isCounted = byClass[className] === mesosNameOf(name);
    return isCounted || !isAdvertised(world, name) ? [{ name, className, isCounted }] : [];
  });
}

const isAdvertised = ({ nodes }: Pick<World, 'nodes'>, name: string): boolean =>
  nodes.list().some(({ status }) => status?.allocatable?.[name] !== undefined);

const classProviding = (classes: readonly DeviceClass[], name: string): string | undefined =>
  classes.find(
    ({ metadata, spec }) =>
      spec.extendedResourceName === name || `${DEVICE_CLASS_PREFIX}${metadata.name}` === name,
  )?.metadata.name;

/**
 * Keeps a task that requests a resource directly off the agents that provide it only to claims. The
 * task would get no device there, unless kube-scheduler makes a claim for it (`served`).
 */
export function withoutClaimOnlyAgents(
  { devices }: Pick<World, 'devices'>,
  template: RevisionSpec,
  served: readonly ServedResource[],
): ClaimsVerdict | undefined {
  if (devices === undefined) return undefined;
  const constraints = extendedResourcesOf(template)
    .filter((name) => !served.some((resource) => resource.name === name))
    .map(mesosNameOf)
    .filter((name) => Object.values(devices.byClass).includes(name))
    .map((name) => ({
      attribute: claimOnlyAttribute(name),
      operator: 'DoesNotExist' as const,
      devices: `${name} requested without a ResourceClaim`,
    }));
  return constraints.length === 0 ? undefined : { oneByOne: false, constraints };
}

function extendedResourcesOf(template: RevisionSpec): readonly string[] {
  const { containers, initContainers = [] } = podTemplateOf(template).spec;
  const names = [...containers, ...initContainers].flatMap(({ resources }) =>
    Object.keys({ ...resources?.limits, ...resources?.requests }),
  );
  return [...new Set(names)].filter((name) => name.includes('/') && !name.startsWith('mezzo.dev/'));
}

/**
 * Lists DeviceClasses. Returns an empty list if the cluster lacks this kind or the operator may not
 * read it. The job then reports only that no agent has the extended resource.
 */
async function listClasses(kube: Pick<KubeApi, 'list'>): Promise<readonly DeviceClass[]> {
  try {
    return (await kube.list<DeviceClass>(DEVICE_CLASSES, {})).items;
  } catch (error) {
    if (isKubeError(error, 'forbidden', 'notFound')) return [];
    throw error;
  }
}
