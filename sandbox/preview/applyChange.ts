import { isoTime } from '../../common/model/timestamps.ts';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { type ClusterChange, policyKindOf } from '../../common/schema/changePreview.ts';
import { daemonSetOf } from '../../common/schema/guestOwner.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  MAINTENANCE_WINDOWS,
  ROLES,
  type RoleObject,
} from '../../common/schema/mezzoKinds.ts';
import { collectPods } from '../controllers/collectPods.ts';
import { equalJson } from '../fakeApi/json.ts';
import { type MemoryApiServer, tolerant } from '../fakeApi/memoryApiServer.ts';
import { manifestOf, refuseUnknownFields } from '../manifests.ts';
import { isActive, type Naming, podLike } from './newPods.ts';

/** Kubernetes deletes the Pods of a lost node only after the operator has reacted to the loss. */
const COLLECT_MS = 3_000;

type Written = KubeObject & { readonly spec?: { readonly start?: string } };

/** Changes the copy, and returns the objects whose specs are new. Errors: the change is invalid. */
export function applyChange(api: MemoryApiServer, change: ClusterChange, ownNamespace: string) {
  const { objects, removeNodes = [], addNodes = [], reclaim } = change;
  for (const name of [...removeNodes, ...addNodes])
    if (api.peek(NODES, { name }) === undefined)
      throw new Error(`the cluster has no node ${name}; kubectl get nodes lists the names`);
  const changed = objects.filter((object) => put(api, object, change.isAsWritten === true));
  if (reclaim?.role !== undefined) {
    const roles = [...api.all(ROLES)] as RoleObject[];
    const role = roles.find(({ spec }) => spec.path === reclaim.role);
    if (role === undefined)
      throw new Error(`no Role has the path ${reclaim.role}; kubectl get mrole lists the paths`);
    api.patch(ROLES, role.metadata, 'merge', { spec: { sharing: { reclaim: reclaim.policy } } });
  }
  for (const [at, like] of addNodes.entries())
    addNode(api, like, { name: `${like}-new-${at + 1}`, ownNamespace });
  for (const name of new Set(removeNodes)) {
    api.delete(NODES, { name });
    tolerant(() => api.delete(AGENTS, { name }));
    api.clock.setTimer(COLLECT_MS, () => collectPods(api, name));
  }
  return changed;
}

/** Returns false if the spec stays the same. A changed window that opens later opens now. */
function put(api: MemoryApiServer, given: KubeObject, isAsWritten: boolean): boolean {
  const ref = policyKindOf(given) as ResourceRef;
  const [entry] = manifestOf([{ object: { ...given }, place: 'the manifest' }]).entries;
  const { metadata, spec } = (entry?.object ?? given) as Written;
  if (isAsWritten) refuseUnknownFields(ref, entry?.object ?? given);
  const stored: Written | undefined = api.peek(ref, metadata);
  const annotations = { ...(isAsWritten && stored?.metadata.annotations), ...metadata.annotations };
  const { name, labels = {} } = metadata;
  const own = { ...stored?.metadata, name, labels, annotations };
  const write = (next: Written['spec'], dryRun: boolean): Written =>
    api[stored ? 'update' : 'create'](
      ref,
      { ...stored, metadata: own, ...(next && { spec: next }) },
      { dryRun },
    );
  const { spec: whole } = write(spec, true);
  const isChanged = stored === undefined || !equalJson(whole, stored.spec);
  const nowMs = api.clock.nowMs();
  const isLater =
    isChanged && ref === MAINTENANCE_WINDOWS && Date.parse(whole?.start ?? '') > nowMs;
  write(isLater ? { ...whole, start: isoTime(nowMs) } : whole, false);
  return isChanged;
}

/** Adds a healthy node with the size, labels, taints and DaemonSets of another. */
function addNode(api: MemoryApiServer, like: string, { name, ownNamespace }: Naming): void {
  const { metadata, spec, status } = api.get(NODES, { name: like }) as Node;
  const taints = spec?.taints?.filter(({ key }) => !key.startsWith('node.kubernetes.io/')) ?? [];
  api.create(NODES, {
    metadata: { name, labels: { ...metadata.labels, 'kubernetes.io/hostname': name } },
    spec: { taints },
    status: { ...status, conditions: [{ type: 'Ready', status: 'True' }] },
  } as Node);
  const nodeSelectorTerms = [
    { matchFields: [{ key: 'metadata.name', operator: 'In', values: [name] }] },
  ];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  for (const pod of api.list(PODS, { fieldSelector: `spec.nodeName=${like}` }).items as Pod[]) {
    if (!daemonSetOf(pod) || !isActive(pod)) continue;
    const next = podLike(api, pod, { name: `${pod.metadata.name}-${name}`, ownNamespace });
    api.create(PODS, { ...next, spec: { ...next.spec, affinity: { nodeAffinity } } } as Pod);
  }
}
