/**
 * Stands in for the controllers and webhooks of the real cluster. A new Pod is modelled on an
 * existing Pod of its owner and not on a template, so it has what webhooks and LimitRanges add.
 */

import { ADMITTED_RECORD } from '../../common/model/admittedRecord.ts';
import { isBlockingPod } from '../../common/model/blockingPod.ts';
import {
  ADMISSION_GATE,
  ADMITTED_AS,
  isNeverGated,
  NAMESPACE_ADMIT,
  UNTRACKED_AT,
} from '../../common/model/guest.ts';
import { LABEL, PLACEHOLDER_LABEL } from '../../common/model/labels.ts';
import { controllerOf } from '../../common/schema/guestOwner.ts';
import {
  NAMESPACES,
  PODS,
  PRIORITY_CLASSES,
  STATEFUL_SETS,
} from '../../common/schema/kubeKinds.ts';
import type { Container, Pod } from '../../common/schema/kubeObjects.ts';
import { equalJson, valueAt } from '../fakeApi/json.ts';
import { type Admission, type MemoryApiServer, tolerant } from '../fakeApi/memoryApiServer.ts';
import { isOfTemplate, type OwnerObject } from './copiedOperator.ts';

export type Naming = Readonly<Record<'name' | 'ownNamespace', string>>;

const CONTROLLER_MS = 50;
const OF_FORMER_POD = new Set<string>([
  ...ADMITTED_RECORD.labels,
  ...ADMITTED_RECORD.annotations,
  UNTRACKED_AT,
]);

export const isActive = (pod: Pod | undefined): boolean =>
  pod !== undefined &&
  !pod.metadata.deletionTimestamp &&
  !/Succeeded|Failed/.test(pod.status?.phase ?? '');

/** True for a Pod that only keeps capacity free for another. */
export const isHelper = (pod: Pod): boolean =>
  isBlockingPod(pod) || pod.metadata.labels?.[PLACEHOLDER_LABEL] !== undefined;

export const isOfNode = (pod: Pod): boolean =>
  /^(DaemonSet|Node)$/.test(controllerOf(pod)?.kind ?? '');

/** Replaces the stopped Pods of other controllers, removes their finalizers, and fills StatefulSets. */
export function replacePods(api: MemoryApiServer, ownNamespace: string): void {
  let count = 0;
  const later = (step: () => unknown) => api.clock.setTimer(CONTROLLER_MS, () => tolerant(step));
  api.onCommit(({ ref, change: { type, object, previous } }) => {
    const pod = object as Pod;
    if (ref !== PODS || pod.metadata.labels?.[LABEL.framework] || isHelper(pod)) return;
    const { name, namespace = '', finalizers } = pod.metadata;
    if (finalizers && !isActive(pod) && type !== 'deleted')
      later(() => api.patch(PODS, pod.metadata, 'merge', { metadata: { finalizers: null } }));
    const owner = controllerOf(pod);
    if (owner === undefined || isOfNode(pod)) return;
    const create = (next: string) =>
      later(() => {
        if (api.peek(PODS, { name: next, namespace }) === undefined)
          api.create(PODS, podLike(api, pod, { name: next, ownNamespace }));
      });
    if (owner.kind === 'StatefulSet') {
      const { spec } = (api.peek(STATEFUL_SETS, { ...owner, namespace }) ?? {}) as OwnerObject;
      const next = Number(name.slice(owner.name.length + 1)) + 1;
      const isWanted = next < (spec?.ordinals?.start ?? 0) + (spec?.replicas ?? 0);
      const ready = pod.status?.conditions?.find((condition) => condition.type === 'Ready');
      if (type === 'deleted') create(name);
      else if (isWanted && isActive(pod) && ready?.status === 'True')
        create(`${owner.name}-${next}`);
    } else if (isActive(previous as Pod | undefined) && (type === 'deleted' || !isActive(pod)))
      create(`${owner.name}-new-${(count += 1)}`);
  });
}

/** Returns a Pod as its controller would create it again, with the gate if its namespace has one. */
export function podLike(api: MemoryApiServer, pod: Pod, { name, ownNamespace }: Naming): Pod {
  const { namespace = '', labels, annotations, ownerReferences = [] } = pod.metadata;
  const own = (marks = {}) =>
    Object.fromEntries(Object.entries<string>(marks).filter(([key]) => !OF_FORMER_POD.has(key)));
  const isManaged =
    api.peek(NAMESPACES, { name: namespace })?.metadata.labels?.[NAMESPACE_ADMIT] === 'true';
  const isGated = isManaged && namespace !== ownNamespace && !isNeverGated(pod);
  const { nodeName: _node, ...spec } = withoutPin(pod);
  const kept = { labels: own(labels), annotations: own(annotations) };
  return {
    metadata: { name, namespace, ownerReferences, ...kept },
    spec: { ...spec, schedulingGates: isGated ? [{ name: ADMISSION_GATE }] : [] },
  };
}

/** Removes the requirements with which Mezzo has kept an admitted Pod in its pool. */
function withoutPin({ metadata, spec }: Pod): Pod['spec'] {
  const { pin } = JSON.parse(metadata.annotations?.[ADMITTED_AS] ?? '{}') as { pin?: unknown[] };
  const { requiredDuringSchedulingIgnoredDuringExecution: required, ...preferred } =
    spec.affinity?.nodeAffinity ?? {};
  if (pin === undefined || required === undefined) return spec;
  const nodeSelectorTerms = required.nodeSelectorTerms
    .map(({ matchExpressions: all = [], ...term }) => ({
      ...term,
      matchExpressions: equalJson(all.slice(-pin.length), pin) ? all.slice(0, -pin.length) : all,
    }))
    .filter(
      ({ matchExpressions, matchFields }) => matchExpressions.length > 0 || matchFields?.length,
    );
  const own = nodeSelectorTerms[0] && {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms },
  };
  return { ...spec, affinity: { ...spec.affinity, nodeAffinity: { ...preferred, ...own } } };
}

const templateOf = ({ metadata: { labels = {} } }: Pod): string | undefined =>
  labels[LABEL.templateHash] && `${labels[LABEL.jobUid]} ${labels[LABEL.templateHash]}`;

const containersOf = ({ spec }: Pod) => [...spec.containers, ...(spec.initContainers ?? [])];

/**
 * Gives a new Pod its priority, and a Pod of a Mezzo job the size of a sibling in `pods`. Without one,
 * it gets the sidecars that all Pods of its namespace have, and that some job's Pod got from a webhook.
 */
export function admitLike(api: MemoryApiServer, pods: readonly Pod[]): Admission {
  const siblings = new Map(pods.filter(templateOf).map((pod) => [templateOf(pod), pod]));
  const added = [...siblings.values()].flatMap(containersOf).filter((it) => !isOfTemplate(it));
  const sidecars = new Set(added.map(({ name }) => name).filter((it) => !it.startsWith('mezzo-')));
  const active = pods.filter((pod) => isActive(pod) && !isHelper(pod));
  const namespaces = Map.groupBy(active, ({ metadata }) => metadata.namespace);
  return (object, { ref, old }) => {
    if (ref !== PODS || old !== undefined) return object;
    const { spec, metadata } = object as Pod;
    const sibling = siblings.get(templateOf(object as Pod))?.spec;
    const near = (templateOf(object as Pod) && namespaces.get(metadata.namespace)) || [];
    const isUsual = ({ name }: Container) =>
      sidecars.has(name) && near.every((pod) => containersOf(pod).some((it) => it.name === name));
    const sized = (field: 'containers' | 'initContainers') => {
      const own = spec[field] ?? [];
      const guess = [...own, ...(near[0]?.spec[field]?.filter(isUsual) ?? [])];
      const seen = new Map((sibling?.[field] ?? guess).map((each) => [each.name, each]));
      const ownOf = (name: string) => own.find((each) => each.name === name);
      return Array.from(seen, ([name, it]) => ({ ...it, ...ownOf(name), resources: it.resources }));
    };
    const size = { containers: sized('containers'), initContainers: sized('initContainers') };
    const named = api.peek(PRIORITY_CLASSES, { name: spec.priorityClassName ?? '' });
    const more = { priority: valueAt(named, ['value']), overhead: sibling?.overhead };
    return { ...object, spec: { ...more, ...spec, ...size } };
  };
}
