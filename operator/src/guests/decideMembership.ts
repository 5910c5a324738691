import { GUEST_SETTING, type GuestOwner, type Membership } from '../../../common/model/guest.ts';
import { memoize } from '../../../common/model/memo.ts';
import { KUEUE_SETTING } from '../../../common/model/queues.ts';
import { roleLabel } from '../../../common/model/rolePaths.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { settingOf } from '../../../common/schema/guestTier.ts';
import type { Container, Pod } from '../../../common/schema/kubeObjects.ts';
import { mayJoinGang } from '../../../common/schema/kueue/kueueWork.ts';
import type { OwnedPart, Template } from '../tasks/gangKinds/gangKind.ts';
import { ownerKindOf } from '../tasks/ownerKinds.ts';

/** A member that lacks one of these settings takes it from the first template of its gang that has it. */
const SHARED_SETTINGS = [
  GUEST_SETTING.role,
  GUEST_SETTING.tier,
  GUEST_SETTING.priority,
  GUEST_SETTING.gangTimeout,
  GUEST_SETTING.topologyKey,
  KUEUE_SETTING.requiredTopology,
  KUEUE_SETTING.preferredTopology,
];

/** A custom resource may have numbers as quantities. */
const asTexts = (amounts: Readonly<Record<string, string | number>> = {}) =>
  Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, String(amount)]));

/** The API server derives requests from limits only in a Pod. */
function withRequests(container: Container): Container {
  const { limits, requests } = container.resources ?? {};
  const resources = { limits: asTexts(limits), requests: asTexts({ ...limits, ...requests }) };
  return { ...container, resources };
}

/** Returns the Pod that the API server would make of a template. */
export const asPod = memoize(
  ({ metadata, spec }: Template): Pod => ({
    metadata: { ...metadata, name: '' },
    spec: {
      ...spec,
      ...(spec?.resources && {
        resources: {
          limits: asTexts(spec.resources.limits),
          requests: asTexts(spec.resources.requests),
        },
      }),
      containers: spec?.containers.map(withRequests) ?? [],
      initContainers: spec?.initContainers?.map(withRequests) ?? [],
    },
  }),
);

/** Returns the parts whose Pods can wait for Mezzo as members of a gang. */
function joiningParts(parts: readonly OwnedPart[]) {
  return parts.flatMap(({ name, template, count, minCount = count, startsLater }) => {
    if (template?.spec === undefined || template.spec.nodeName) return [];
    const pod = asPod(template);
    const minimum = Math.max(0, Math.min(minCount, count));
    return mayJoinGang(pod) ? { name, minCount: minimum, template: pod, startsLater } : [];
  });
}

/**
 * Some owners, such as a JobSet or a RayCluster, describe a gang in their spec. The gang has
 * *parts*, such as a leader and workers, each with a Pod template and a minimum. Returns the gang
 * and the part of one Pod, and the settings that the gang shares; undefined if the Pod is no
 * member. `object` is the owner's object. Without `partName`, the Pod's metadata tells its part.
 */
export function decideMembership(
  pod: Pod,
  owner: GuestOwner,
  object: KubeObject,
  partName?: string,
): Membership | undefined {
  const gang = ownerKindOf(owner).gangs?.gangOf(object, pod.metadata);
  if (gang === undefined || !mayJoinGang(pod)) return undefined;
  const joining = joiningParts(gang.parts);
  const own = joining.find(({ name }) => name === (partName ?? gang.part));
  if (own === undefined) return undefined;
  const firstSetting = (among: typeof joining, key: string) =>
    among.map(({ template }) => settingOf(template, key)).find(Boolean);
  // One role pays for a gang, so parts that name different roles are separate gangs.
  const roleOf = (part: typeof own) =>
    roleLabel(firstSetting([part, ...joining], GUEST_SETTING.role) ?? '');
  const parts = joining.filter((part) => roleOf(part) === roleOf(own));
  const settings = Object.fromEntries(
    SHARED_SETTINGS.map((key) => [key, firstSetting(parts, key)]),
  );
  settings[GUEST_SETTING.topologyKey] ??= gang.topologyKey;
  const name = `${owner.kind}/${owner.name}${gang.id ? `/${gang.id}` : ''}`;
  const hasNoRetries = ownerKindOf(owner).gangs?.hasNoRetries?.(object) === true;
  return { owner, name, parts, part: own.name, hasNoRetries, settings };
}
