import { shortHash } from '../../../../../common/model/hash.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { parseJobKey } from '../../../../../common/model/keys.ts';
import { LABEL } from '../../../../../common/model/labels.ts';
import type { LabelSelector, PodTerm } from '../../../../../common/model/podPlacement.ts';
import { ANY_DEVICE } from '../../../../../common/model/taints.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { POD_SETS } from '../../../../../common/schema/mezzoKinds.ts';
import { groupPlacement } from '../../../placement/groupPlacement.ts';
import { selects } from '../../../placement/podRules/labelSelector.ts';
import {
  containerResources,
  RESTRICTED_CONTAINER,
  RESTRICTED_POD,
} from '../../../tasks/buildTaskPod.ts';
import { withDeviceTolerations } from '../../../tasks/deviceTolerations.ts';
import type { NodeDemand } from '../decideNodeDemand.ts';
import { HOSTNAME_LABEL, labelFor, newNodeTerms } from './nodeTerms.ts';

/** No scheduler has this name, so a placeholder never gets a node. The chart's policy requires it. */
const NO_SCHEDULER = 'mezzo-placeholder';
/** The label that the placeholders of one workload or framework share. */
export const PLACEHOLDER_LABEL = 'mezzo.dev/placeholder';
/** The annotation with the key of that workload or framework. */
export const PLACEHOLDER_FOR = 'mezzo.dev/placeholder-for';
/** To allow N placeholders in a domain, they form N lanes, each of which allows one. */
const LANE_LABEL = 'mezzo.dev/placeholder-lane';

export interface PlaceholderSettings {
  readonly namespace: string;
  readonly priorityClass: string;
  /** Never pulled, but a cluster's policies may check it. */
  readonly image: string;
  readonly maxPods: number;
}

const ownerLabel = (key: string): string => shortHash(key, 10);

/** Returns the command that shows the autoscaler's events about the placeholders of an owner. */
export const describeCommand = (key: string, { namespace }: PlaceholderSettings): string =>
  `kubectl describe pod -n ${namespace} -l ${PLACEHOLDER_LABEL}=${ownerLabel(key)} --show-events`;

export const isPlaceholder = ({ spec }: Pod): boolean => spec.schedulerName === NO_SCHEDULER;

/**
 * Builds the placeholders of all demands. A name follows from the owner, the requirements and a
 * number, so a new leader keeps the Pods. They get no label of the task, since Services select by them.
 */
export function placeholderPods(
  demands: readonly NodeDemand[],
  settings: PlaceholderSettings,
): readonly Pod[] {
  const counts = new Map<string, number>();
  return demands.flatMap((demand) => {
    const { jobKey } = demand.group;
    const owner = ownerLabel(jobKey);
    const spec = withDeviceTolerations({
      ...baseSpec(demand.group, settings),
      ...placementSpec(demand, { matchLabels: { [PLACEHOLDER_LABEL]: owner } }),
    });
    const lanes = lanesOf(demand.group);
    const prefix = `placeholder-${owner}-${shortHash(JSON.stringify([spec, lanes]), 6)}`;
    const first = counts.get(prefix) ?? 0;
    counts.set(prefix, first + demand.count);
    return Array.from(
      { length: demand.count },
      (_, index): Pod => ({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: {
          name: `${prefix}-${String(first + index).padStart(4, '0')}`,
          namespace: settings.namespace,
          labels: { [PLACEHOLDER_LABEL]: owner, [LANE_LABEL]: String((first + index) % lanes) },
          annotations: { [PLACEHOLDER_FOR]: jobKey },
        },
        spec,
      }),
    );
  });
}

function baseSpec(
  { resources }: TaskGroup,
  { image, priorityClass }: PlaceholderSettings,
): Pod['spec'] {
  return {
    ...RESTRICTED_POD,
    schedulerName: NO_SCHEDULER,
    priorityClassName: priorityClass,
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: 'placeholder',
        image,
        resources: containerResources(resources, {}),
        securityContext: RESTRICTED_CONTAINER,
      },
    ],
  };
}

/** Returns the maximum number of a group's tasks for each value of a node label. */
const domainLimits = ({ constraints, placement }: TaskGroup) => [
  ...constraints
    .filter(({ operator }) => operator === 'MaxPerValue')
    .map(({ attribute, limit = 1 }) => ({ topologyKey: labelFor(attribute), limit })),
  // Pod Security may refuse the host ports themselves in Mezzo's namespace.
  ...(placement?.hostPorts.length ? [{ topologyKey: HOSTNAME_LABEL, limit: 1 }] : []),
];

/** Of several limits above 1, only the lowest can be expressed. */
function lanesOf(group: TaskGroup): number {
  const limits = domainLimits(group)
    .map(({ limit }) => limit)
    .filter((limit) => limit > 1);
  return limits.length === 0 ? 1 : Math.min(...limits);
}

const copied = ({ selector, ...term }: PodTerm) => ({ ...term, labelSelector: selector });
const required = <Rule>(rule: Rule) => ({ requiredDuringSchedulingIgnoredDuringExecution: rule });

/** Copies the task's rules. Rules among the tasks of the group apply among its placeholders too. */
function placementSpec(
  { group, excluded = [], hasLiveTasks }: NodeDemand,
  peers: LabelSelector,
): Partial<Pod['spec']> {
  const { labels, tolerations, podAffinity, podAntiAffinity, spread } = groupPlacement(group);
  const selectsOwn = ({ selector }: Pick<PodTerm, 'selector'>): boolean =>
    selects(selector, labels);
  const amongPeers = ({ topologyKey }: Pick<PodTerm, 'topologyKey'>) => ({
    topologyKey,
    labelSelector: peers,
  });
  const nodeSelectorTerms = newNodeTerms(group).map((term) => ({
    matchExpressions: [...term, ...excluded],
  }));
  const topologyKey = group.gang?.topologyKey;
  return {
    tolerations: tolerations.filter(({ key }) => key !== ANY_DEVICE.key),
    topologySpreadConstraints: spread.filter(selectsOwn).map((rule) => ({
      ...amongPeers(rule),
      maxSkew: rule.maxSkew,
      ...(excluded.length === 0 && { minDomains: rule.minDomains }),
      whenUnsatisfiable: 'DoNotSchedule',
    })),
    affinity: {
      ...(nodeSelectorTerms.every((term) => term.matchExpressions.length > 0) && {
        nodeAffinity: required({ nodeSelectorTerms }),
      }),
      podAffinity: required([
        ...podAffinity.map((term) =>
          selectsOwn(term) && !hasLiveTasks ? amongPeers(term) : copied(term),
        ),
        ...(topologyKey === undefined ? [] : [amongPeers({ topologyKey: labelFor(topologyKey) })]),
      ]),
      podAntiAffinity: required([
        ...podAntiAffinity.map(copied),
        ...podAntiAffinity.filter(selectsOwn).map(amongPeers),
        ...limitTerms(group, peers),
      ]),
    },
  } as Partial<Pod['spec']>;
}

/** Expresses `domainLimits` as anti-affinity to other placeholders and to the running tasks. */
function limitTerms(group: TaskGroup, peers: LabelSelector): readonly object[] {
  const { kind, namespace } = parseJobKey(group.jobKey);
  const matchLabels =
    kind === POD_SETS.kind ? group.placement?.labels : { [LABEL.jobUid]: group.jobUid };
  return domainLimits(group)
    .filter(({ limit }) => limit <= lanesOf(group))
    .flatMap(({ topologyKey, limit }) => [
      { topologyKey, labelSelector: peers, ...(limit > 1 && { matchLabelKeys: [LANE_LABEL] }) },
      ...(limit === 1 || topologyKey === HOSTNAME_LABEL
        ? [{ topologyKey, labelSelector: { matchLabels }, namespaces: [namespace] }]
        : []),
    ]);
}
