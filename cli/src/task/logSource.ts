import type { Cluster } from '../cluster.ts';
import { hasEnded } from '../guest/ownerState.ts';
import { findOwners, type Owner } from '../guest/owners.ts';
import { isTargeted, type Target } from '../job/findTarget.ts';
import { inOrder, selectorOf } from '../job/podsOf.ts';
import type { KubeObject, PodObject } from '../objects.ts';
import { referenceTo } from '../reference.ts';
import { byAttempt } from './logAttempts.ts';

/** The Pods whose logs are read. */
export interface LogSource {
  readonly name: string;
  /** The argument by which `kubectl logs` finds all the Pods. Only Mezzo's jobs have one. */
  readonly selector?: string;
  readonly pods: () => Promise<readonly PodObject[]>;
  /** Returns why no Pod will follow these ended Pods; undefined if one may. */
  readonly endAfter: (pods: readonly PodObject[]) => Promise<'deleted' | 'ended' | undefined>;
}

export function jobSource(
  cluster: Cluster,
  target: Target,
  instance: string | undefined,
): LogSource {
  const { job, pod } = target;
  const { name } = job.metadata;
  const selector = `--selector=${selectorOf(job, instance)}`;
  return {
    name,
    selector: pod ?? selector,
    pods: async () =>
      byAttempt(await cluster.list<PodObject>('pods', selector)).filter(isTargeted(target)),
    async endAfter(pods) {
      if (pod !== undefined) return 'ended';
      if ((await cluster.find(`${job.kind}.mezzo.dev/${name}`)).length === 0) return 'deleted';
      return job.kind === 'AdhocJob' && pods.length > 0 ? 'ended' : undefined;
    },
  };
}

/** The labels in which controllers number their Pods. */
const INDEX_LABELS = [
  'apps.kubernetes.io/pod-index',
  'batch.kubernetes.io/job-completion-index',
  'training.kubeflow.org/replica-index',
];

/** A CronJob stands for its newest Job. */
export function ownerSource(
  cluster: Cluster,
  owner: Owner,
  instance: string | undefined,
): LogSource {
  const { object } = owner.runs?.[0] ?? owner;
  const name = referenceTo(object);
  const isChosen = ({ metadata }: KubeObject): boolean =>
    instance === undefined || INDEX_LABELS.some((key) => metadata.labels?.[key] === instance);
  let current: Owner | undefined;
  return {
    name,
    async pods() {
      [current] = await findOwners(cluster, name);
      const pods: readonly KubeObject[] = current?.pods.filter(isChosen) ?? [];
      return inOrder(pods as readonly PodObject[]);
    },
    endAfter() {
      if (current === undefined) return Promise.resolve('deleted');
      // The end of an owner that was not read shows only in its Pods.
      const isOver = object.kind === 'Pod' || !current.object.spec || hasEnded(current.object);
      return Promise.resolve(isOver ? 'ended' : undefined);
    },
  };
}
