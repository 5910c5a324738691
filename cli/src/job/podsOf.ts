import { LABEL } from '../../../common/model/labels.ts';
import type { Cluster } from '../cluster.ts';
import type { JobObject, PodObject } from '../objects.ts';

/** Returns a selector for all Pods of a job, or for the Pods of one instance. */
export const selectorOf = (
  { kind, metadata }: Pick<JobObject, 'kind' | 'metadata'>,
  instance?: string,
): string =>
  `mezzo.dev/job=${metadata.name},mezzo.dev/job-kind=${kind}` +
  (instance === undefined ? '' : `,mezzo.dev/instance=${instance}`);

/** Sorts by instance, then by generation: both numbers are in the name. */
export const inOrder = (pods: readonly PodObject[]): readonly PodObject[] =>
  pods.toSorted((left, right) =>
    left.metadata.name.localeCompare(right.metadata.name, 'en', { numeric: true }),
  );

/** False for an ended Pod that stays only for its log. */
export const isCurrent = ({ metadata }: PodObject): boolean =>
  metadata.labels?.[LABEL.kept] === undefined;

export const podsOf = async (
  cluster: Cluster,
  job: JobObject,
  instance?: string,
): Promise<readonly PodObject[]> =>
  inOrder(await cluster.list('pods', `--selector=${selectorOf(job, instance)}`)).filter(isCurrent);
