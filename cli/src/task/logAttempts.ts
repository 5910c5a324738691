import { LABEL } from '../../../common/model/labels.ts';
import { inOrder } from '../job/podsOf.ts';
import type { PodObject } from '../objects.ts';
import type { LogLine } from './logLines.ts';

/** The Pods of one instance are its attempts. Their log lines all have the same prefix. */

const instanceOf = ({ metadata }: PodObject): number => Number(metadata.labels?.[LABEL.instance]);
const createdAt = ({ metadata }: PodObject): string => metadata.creationTimestamp ?? '';

/** Sorts the Pods of a job by instance, and the attempts of an instance from oldest to newest. */
export const byAttempt = (pods: readonly PodObject[]): readonly PodObject[] =>
  inOrder(pods).toSorted(
    (left, right) =>
      instanceOf(left) - instanceOf(right) || createdAt(left).localeCompare(createdAt(right)),
  );

/** Returns the instances that have more than one Pod. */
export function retriedInstances(pods: readonly PodObject[]): ReadonlySet<number> {
  const instances = byAttempt(pods).map(instanceOf);
  return new Set(instances.filter((instance, index) => instance === instances[index - 1]));
}

/** Returns a function that gives a line a heading if it begins the output of another attempt. */
export function attemptHeadings(pods: readonly PodObject[]): (line: LogLine) => string | undefined {
  const lastPods = new Map([...retriedInstances(pods)].map((instance) => [instance, '']));
  return ({ pod, instance }) => {
    if (pod === undefined || instance === undefined) return undefined;
    const last = lastPods.get(instance) ?? pod;
    lastPods.set(instance, pod);
    return last === pod ? undefined : `==> instance ${instance}, Pod ${pod} <==`;
  };
}
