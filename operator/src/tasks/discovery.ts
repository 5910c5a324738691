import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { Container, Pod } from '../../../common/schema/kubeObjects.ts';

/** The headless Service that gives each instance of a job a DNS name: `web-0.web-instances`. */
export const instancesServiceOf = (job: string): string => `${job}-instances`;

/**
 * Time between removing an instance from its Service and SIGTERM. Clients and proxies notice the
 * removal slightly later than the kubelet.
 */
export const DRAIN_SECONDS = 5;

/**
 * True for a running task that must be removed from its Services before it is stopped. There are
 * two cases: the template has its own preStop hook, which may stop the program immediately; or the
 * task has no hook, because it was created before discovery was enabled.
 */
export const mustLeaveFirst = (pod: Pod): boolean =>
  pod.metadata.labels?.[LABEL.jobUid] !== undefined &&
  pod.status?.conditions?.some(
    (condition) => condition.type === 'Ready' && condition.status === 'True',
  ) === true &&
  pod.spec.containers.some(
    ({ lifecycle }) => (lifecycle?.preStop?.sleep?.seconds ?? 0) < DRAIN_SECONDS,
  );

/** True for a task that was removed from its Services and will be stopped next. */
export const hasLeft = ({ metadata: { labels, annotations } }: Pod): boolean =>
  labels?.[LABEL.jobUid] === undefined && annotations?.[ANNOTATION.killedAt] !== undefined;

/**
 * True if a container has no preStop hook. Mezzo does not change containers that have their own
 * hook.
 */
export const isWithoutPreStop = ({ lifecycle }: Container): boolean =>
  lifecycle?.preStop === undefined;
