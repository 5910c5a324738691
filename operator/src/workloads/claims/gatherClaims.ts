import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import {
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  STORAGE_CLASSES,
} from '../../../../common/schema/kubeKinds.ts';
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
} from '../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { findObject } from '../../runtime/findObject.ts';
import { missingRight } from '../../runtime/missingRight.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import { hostnameOf } from '../hostnameOf.ts';
import type { RevisionSpec } from '../revisionSpec.ts';
import { nodesFullFor } from './attachLimits.ts';
import { type ClaimUse, isStatic } from './claimUse.ts';
import { bothClaims, type ClaimsVerdict, decideClaims } from './decideClaims.ts';
import {
  gatherServedResources,
  whyNoExtendedResource,
  withoutClaimOnlyAgents,
} from './extendedDevices.ts';
import { freeVolumes } from './freeVolumes.ts';
import { gatherDevices } from './gatherDevices.ts';
import { isReachedFrom, isReachedFromAll } from './volumeReach.ts';

interface GatherClaimsOptions {
  readonly kube: KubeApi;
  readonly world: World;
  /** True for a guest, whose extended resources kube-scheduler can turn into a claim. */
  readonly isGuest?: boolean;
  /** The name of a Pod that does not count as a user of its volumes. */
  readonly leavingPod?: string;
}

type ClaimSources = Pick<World, 'nodes' | 'agents' | 'pods'>;

interface ReadClaimsOptions extends Pick<GatherClaimsOptions, 'leavingPod'> {
  readonly kube: Pick<KubeApi, 'get' | 'list'>;
  readonly world: ClaimSources;
  readonly isStarting: boolean;
}

/**
 * Reads the volume and device claims that a template names. Makes no API call if there are none. If
 * the operator may not read the claims, no task starts, because a Pod placed without this check
 * might wait for its claim forever.
 * `isStarting` is false if no task is about to start. Only the data needed for running tasks is
 * then read.
 */
export async function gatherClaims(
  options: GatherClaimsOptions,
  namespace: string,
  template: RevisionSpec,
  isStarting = true,
): Promise<ClaimsVerdict | undefined> {
  try {
    const served = options.isGuest ? await gatherServedResources(options, template) : [];
    const [volumes, devices, extended] = await Promise.all([
      readClaims({ ...options, isStarting }, namespace, template),
      gatherDevices({ ...options, served }, namespace, template, isStarting),
      isStarting && !options.isGuest ? whyNoExtendedResource(options, template) : undefined,
    ]);
    return [
      volumes,
      devices,
      extended,
      withoutClaimOnlyAgents(options.world, template, served),
    ].reduce(bothClaims);
  } catch (error) {
    if (!isKubeError(error, 'forbidden')) throw error;
    const fault = missingRight(error.message);
    return { fault, exceptWaiting: true, oneByOne: false, constraints: [] };
  }
}

/** Like `gatherClaims`, for volumes only. */
export async function readClaims(
  options: ReadClaimsOptions,
  namespace: string,
  template: RevisionSpec,
): Promise<ClaimsVerdict | undefined> {
  const { volumes = [] } = podTemplateOf(template).spec;
  const names = new Set(volumes.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []));
  const ephemeral = volumes.flatMap(({ name, ephemeral: source }) =>
    source === undefined
      ? []
      : [{ name, className: source.volumeClaimTemplate?.spec?.storageClassName }],
  );
  if (names.size === 0 && ephemeral.length === 0) return undefined;
  // Awaited together, since an unhandled rejection would end the process.
  const [uses, own] = await Promise.all([
    Promise.all([...names].map((name) => gatherClaim(options, namespace, name))),
    Promise.all(
      ephemeral.map(async ({ name, className }) => ({
        name,
        storageClass: await findStorageClass(options.kube, className),
        isTied: (template.constraints ?? []).length > 0,
      })),
    ),
  ]);
  const writtenAs = template.podTemplate === undefined ? 'template' : 'podTemplate';
  return decideClaims(uses, writtenAs, own);
}

async function gatherClaim(
  options: ReadClaimsOptions,
  namespace: string,
  name: string,
): Promise<ClaimUse> {
  const claim = await findObject(
    options.kube.get<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS, { namespace, name }),
  );
  const users = usersOf(options.world, `${namespace}/${name}`).filter(
    ({ pod }) => pod !== options.leavingPod,
  );
  if (claim === undefined) return { name, claim, users, volume: undefined, reachedFrom: undefined };
  return { name, claim, users, ...(await gatherReach(options, claim)) };
}

export type Reach = Pick<
  ClaimUse,
  'storageClass' | 'volume' | 'reachedFrom' | 'onlyAgent' | 'fullAgents'
>;

/** Reads on which agents a claim has its volume, or can get one. */
export const gatherReach = (
  options: ReadClaimsOptions,
  claim: PersistentVolumeClaim,
): Promise<Reach> =>
  claim.spec.volumeName === undefined
    ? reachOfUnbound(options, claim)
    : reachOfVolume(options, claim.spec.volumeName);

async function reachOfVolume(
  { kube, world, isStarting }: ReadClaimsOptions,
  name: string,
): Promise<Reach> {
  const volume = await findObject(kube.get<PersistentVolume>(PERSISTENT_VOLUMES, { name }));
  if (volume === undefined) return { volume, reachedFrom: undefined };
  const full = isStarting ? await nodesFullFor(kube, volume) : [];
  const agents = agentsReaching(world, [volume]);
  return {
    volume,
    reachedFrom: agents?.map((node) => hostnameOf(world, node)),
    onlyAgent: agents?.length === 1 ? agents[0] : undefined,
    fullAgents: full.map((node) => hostnameOf(world, node)),
  };
}

/**
 * Returns the storage class of an unbound claim, and the agents on which the claim can get a
 * volume.
 */
async function reachOfUnbound(
  { kube, world }: ReadClaimsOptions,
  claim: PersistentVolumeClaim,
): Promise<Reach> {
  // A claim has no class if it explicitly requests none, or if the cluster has no default class.
  const storageClass = await findStorageClass(kube, claim.spec.storageClassName ?? '');
  if (!isStatic(storageClass))
    return { storageClass, volume: undefined, reachedFrom: allowedAgents(world, storageClass) };
  const { items } = await kube.list<PersistentVolume>(PERSISTENT_VOLUMES, {});
  const reachedFrom = agentsReaching(world, freeVolumes(claim, items))?.map((node) =>
    hostnameOf(world, node),
  );
  return { storageClass, volume: undefined, reachedFrom };
}

/** Returns the agents in the zones for which a class provisions volumes, if it names any. */
function allowedAgents(world: ClaimSources, storageClass: StorageClass | undefined) {
  const terms = storageClass?.allowedTopologies ?? [];
  const allowed = (terms.length === 0 ? [] : world.nodes.list()).filter(({ metadata }) =>
    terms.some(({ matchLabelExpressions: all = [] }) =>
      all.every(({ key, values }) => values.includes(metadata.labels?.[key] ?? '')),
    ),
  );
  return allowed.length === 0
    ? undefined
    : allowed.map(({ metadata }) => hostnameOf(world, metadata.name));
}

/**
 * Returns the agents that can mount at least one of the volumes, or undefined if all agents can.
 */
function agentsReaching(
  world: ClaimSources,
  volumes: readonly PersistentVolume[],
): readonly string[] | undefined {
  if (volumes.some(isReachedFromAll)) return undefined;
  return world.nodes
    .list()
    .map(({ metadata: { name, labels = {} } }) => ({ name, labels }))
    .filter((node) => volumes.some((volume) => isReachedFrom(volume, node)))
    .map(({ name }) => name);
}

/** Returns the live Pods that mount a claim, which is given as `namespace/name`. */
export const usersOf = (world: ClaimSources, claim: string): ClaimUse['users'] =>
  world.pods
    .byIndex('claim', claim)
    .filter((pod) => !hasEnded(pod))
    .flatMap((pod) => {
      const agent = agentOfPod(pod);
      return agent === undefined
        ? []
        : [{ pod: pod.metadata.name, agent: hostnameOf(world, agent) }];
    });

const IS_DEFAULT = 'storageclass.kubernetes.io/is-default-class';

/**
 * Returns the storage class of a claim. An undefined `name` means the default class, and an empty
 * name means no class.
 */
export async function findStorageClass(
  kube: Pick<KubeApi, 'get' | 'list'>,
  name: string | undefined,
): Promise<StorageClass | undefined> {
  if (name === '') return undefined;
  return name === undefined
    ? await defaultClass(kube)
    : await findObject(kube.get<StorageClass>(STORAGE_CLASSES, { name }));
}

/** Returns the default storage class. If there are several, the newest wins, as in Kubernetes. */
async function defaultClass(kube: Pick<KubeApi, 'list'>): Promise<StorageClass | undefined> {
  const { items } = await kube.list<StorageClass>(STORAGE_CLASSES, {});
  const bornAt = ({ metadata }: StorageClass): string => metadata.creationTimestamp ?? '';
  return items
    .filter(({ metadata }) => metadata.annotations?.[IS_DEFAULT] === 'true')
    .toSorted((left, right) => (bornAt(left) < bornAt(right) ? -1 : 1))
    .at(-1);
}
