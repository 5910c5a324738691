import { ownValue } from '../../../../common/model/ownKeys.ts';
import {
  type HostPort,
  type LabelRequirement,
  type LabelSelector,
  MAX_POD_TERMS,
  type PodPlacement,
  type PodTerm,
  type SpreadRule,
  type Weighted,
} from '../../../../common/model/podPlacement.ts';
import type {
  PodAffinity,
  PodAffinityTerm,
  PodRules,
  SpreadConstraint,
} from '../../../../common/model/podRules.ts';

type Labels = Readonly<Record<string, string>>;

/** A Pod or a Pod template. The caller must give a template every label that its Pod will get. */
export interface PodLike {
  readonly metadata?: { readonly labels?: Labels | undefined } | undefined;
  readonly spec: PodRules;
}

/**
 * Returns the placement rules of a Pod. Returns undefined if the Pod has neither rules nor labels.
 * Labels matter because the anti-affinity of other Pods can match them.
 */
export function placementOf(pod: PodLike, namespace: string): PodPlacement | undefined {
  const placement = readPlacement(pod, namespace);
  return isEmpty(placement) ? undefined : placement;
}

/** Returns the placement rules of a Pod, even if it has no rules and no labels. */
export function readPlacement({ metadata, spec }: PodLike, namespace: string): PodPlacement {
  const pod = { namespace, labels: metadata?.labels ?? {} };
  const { nodeAffinity, podAffinity, podAntiAffinity } = spec.affinity ?? {};
  const required = nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const nodes = nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const overfullField = overfullFieldOf(spec);
  const spreadsBy = (action: SpreadConstraint['whenUnsatisfiable']): readonly SpreadRule[] =>
    (spec.topologySpreadConstraints ?? [])
      .slice(0, MAX_POD_TERMS)
      .filter((constraint) => constraint.whenUnsatisfiable === action)
      .map((constraint) => spreadRule(constraint, pod.labels));
  return {
    ...pod,
    nodeSelector: spec.nodeSelector ?? {},
    ...(required === undefined ? {} : { nodeAffinity: required.nodeSelectorTerms }),
    tolerations: spec.tolerations ?? [],
    podAffinity: requiredTerms(podAffinity, pod),
    podAntiAffinity: requiredTerms(podAntiAffinity, pod),
    spread: spreadsBy('DoNotSchedule'),
    ...(overfullField && { overfullField }),
    hostPorts: hostPortsOf(spec),
    ...(spec.os === undefined ? {} : { os: spec.os.name }),
    preferred: {
      nodes: nodes.map(({ weight, preference }) => ({ weight, term: preference })),
      pods: [...preferredTerms(podAffinity, pod, 1), ...preferredTerms(podAntiAffinity, pod, -1)],
      spread: spreadsBy('ScheduleAnyway'),
    },
  };
}

/** Returns the first field that has more terms than Mezzo reads. Such a Pod is placed nowhere. */
function overfullFieldOf({ affinity, topologySpreadConstraints }: PodRules): string | undefined {
  const near = affinity?.podAffinity;
  const apart = affinity?.podAntiAffinity;
  if (near?.requiredDuringSchedulingIgnoredDuringExecution?.[MAX_POD_TERMS]) return 'podAffinity';
  if (apart?.requiredDuringSchedulingIgnoredDuringExecution?.[MAX_POD_TERMS])
    return 'podAntiAffinity';
  return topologySpreadConstraints?.[MAX_POD_TERMS] ? 'topologySpreadConstraints' : undefined;
}

function isEmpty({ preferred, os, nodeAffinity, ...asked }: PodPlacement): boolean {
  // Every Pod has a namespace, so that field is replaced by an empty one.
  const lists = { ...asked, ...preferred, namespace: {} };
  return (
    os === undefined &&
    nodeAffinity === undefined &&
    Object.values(lists).every((value) => Object.keys(value).length === 0)
  );
}

type Owner = Pick<PodPlacement, 'namespace' | 'labels'>;

const requiredTerms = (affinity: PodAffinity | undefined, pod: Owner): readonly PodTerm[] =>
  (affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
    .slice(0, MAX_POD_TERMS)
    .map((term) => podTerm(term, pod));

const preferredTerms = (
  affinity: PodAffinity | undefined,
  pod: Owner,
  sign: 1 | -1,
): readonly Weighted<PodTerm>[] =>
  (affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
    .slice(0, MAX_POD_TERMS)
    .map((weighted) => ({
      weight: sign * weighted.weight,
      term: podTerm(weighted.podAffinityTerm, pod),
    }));

/**
 * Converts an affinity term. A term that has neither namespaces nor a namespace selector applies to
 * the Pod's own namespace.
 * Source: Kubernetes `getNamespacesFromPodAffinityTerm`.
 */
function podTerm(term: PodAffinityTerm, { namespace, labels }: Owner): PodTerm {
  const { topologyKey, labelSelector, namespaceSelector, matchLabelKeys, mismatchLabelKeys } = term;
  const namespaces = term.namespaces ?? [];
  const isOwn = namespaces.length === 0 && namespaceSelector === undefined;
  return {
    topologyKey,
    selector: withKeys(labelSelector, [
      ...sameLabels(matchLabelKeys, labels, 'In'),
      ...sameLabels(mismatchLabelKeys, labels, 'NotIn'),
    ]),
    namespaces: isOwn ? [namespace] : namespaces,
    ...(namespaceSelector === undefined ? {} : { namespaceSelector }),
  };
}

/**
 * Converts a spread constraint to a rule, filling in the defaults.
 * Source: Kubernetes `filterTopologySpreadConstraints`.
 */
function spreadRule(constraint: SpreadConstraint, labels: Labels): SpreadRule {
  return {
    topologyKey: constraint.topologyKey,
    maxSkew: constraint.maxSkew,
    minDomains: constraint.minDomains ?? 1,
    selector: withKeys(
      constraint.labelSelector,
      sameLabels(constraint.matchLabelKeys, labels, 'In'),
    ),
    honorsAffinity: constraint.nodeAffinityPolicy !== 'Ignore',
    honorsTaints: constraint.nodeTaintsPolicy === 'Honor',
  };
}

/**
 * Adds requirements to a selector, as the API server does when a Pod is created.
 * Source: Kubernetes `applyLabelKeysToLabelSelector`.
 */
function withKeys(
  selector: LabelSelector | undefined,
  added: readonly LabelRequirement[],
): LabelSelector | undefined {
  if (selector === undefined || added.length === 0) return selector;
  return { ...selector, matchExpressions: [...(selector.matchExpressions ?? []), ...added] };
}

/** Builds a requirement from the Pod's own value of each key. Skips the keys that it lacks. */
const sameLabels = (
  keys: readonly string[] | undefined,
  labels: Labels,
  operator: 'In' | 'NotIn',
): readonly LabelRequirement[] =>
  (keys ?? []).flatMap((key) => {
    const value = ownValue(labels, key);
    return value === undefined ? [] : [{ key, operator, values: [value] }];
  });

/**
 * Returns the host ports of the Pod's containers and sidecars. With `hostNetwork`, every container
 * port is a host port.
 * Source: Kubernetes `GetHostPorts`, `defaultHostNetworkPorts`.
 */
function hostPortsOf({ hostNetwork, containers, initContainers }: PodRules): readonly HostPort[] {
  const sidecars = (initContainers ?? []).filter(
    (container) => container.restartPolicy === 'Always',
  );
  return [...sidecars, ...(containers ?? [])]
    .flatMap((container) => container.ports ?? [])
    .map((containerPort) => ({
      port: containerPort.hostPort || (hostNetwork === true ? containerPort.containerPort : 0),
      protocol: containerPort.protocol || 'TCP',
      address: containerPort.hostIP || '0.0.0.0',
    }))
    .filter(({ port }) => port > 0);
}
