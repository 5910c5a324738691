import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import { differences } from './differences.ts';
import { inTodaysWords } from './formerWords.ts';
import { STORED_KINDS } from './storedCluster.ts';

/** Simulated time after which every timeout of the operator has passed. */
export const LONGER_THAN_ANY_TIMEOUT_MS = 6 * 60_000;

/** Every difference between the stored objects and those in the API server now, one line each. */
export function storedChanges(
  objects: readonly KubeObject[],
  api: FakeApiServer,
): readonly string[] {
  return STORED_KINDS.flatMap((ref) =>
    objects
      .filter(({ kind }) => kind === ref.kind)
      .flatMap((before) => {
        const name = `${ref.kind} ${before.metadata.name}`;
        const after = find(api, ref, before);
        if (after === undefined) return isOnItsWay(before) ? [] : [`${name} is gone`];
        const changed = differences(comparable(before), comparable(after));
        return changed.map((one) => `${name}: ${one}`);
      }),
  );
}

const find = (api: FakeApiServer, ref: ResourceRef, { metadata }: KubeObject) =>
  [...api.all(ref)].find((one) => one.metadata.uid === metadata.uid);

interface WithConditions extends KubeObject {
  readonly status?: { readonly conditions?: readonly { readonly type: string }[] };
}

/** Without its version, and with its conditions by type, since later versions add some. */
function comparable({ metadata, status: stored, ...rest }: WithConditions): object {
  const status = inTodaysWords(stored);
  const conditions = status?.conditions?.map((one) => [one.type, one] as const);
  return {
    ...rest,
    metadata: { ...metadata, resourceVersion: undefined },
    status: conditions ? { ...status, conditions: Object.fromEntries(conditions) } : status,
  };
}

/** A Pod that has ended and was being deleted: later versions let it go sooner. */
const isOnItsWay = (object: KubeObject): boolean =>
  object.metadata.deletionTimestamp !== undefined &&
  /^(Failed|Succeeded)$/.test((object as Pod).status?.phase ?? '');

/** Changes that follow because only the operator runs over the stored objects. */
export const WITHOUT_MEZZOS_PODS: readonly RegExp[] = [
  // No node agent reports.
  /^Agent \S+: status\.(conditions\.(Ready|Lending)\.\w+|revocablePublished\.cpus): /,
  /^Role \S+: status\.used: /,
  // Mezzo's own Pods are not among the objects, and the nodes are smaller by their requests.
  /^Agent \S+: status\.foreign\./,
];

/** The operator makes the namespace of an older stage managed. */
export const STAGE_BECOMES_MANAGED =
  /^Namespace stage-\S+: metadata\.(labels\.mezzo\.dev\/admit|annotations\.mezzo\.dev\/admit-since): nothing became /;
