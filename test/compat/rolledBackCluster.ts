import type { Harm } from '../../cli/src/rollback/decideHarms.ts';
import { DEFAULT_SHARING } from '../../common/model/sharing.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { Release } from './release.ts';
import { startReleasedOperator } from './releasedOperator.ts';
import { runCommand } from './runCommand.ts';
import { openStoredCluster, type StoredCluster } from './storedCluster.ts';

/** With these settings, an operator that wants to reclaim does so within seconds. */
const SHARING = { ...DEFAULT_SHARING, reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } as const;
const FLAGS = ['--reclaim=FairShare', '--reclaim-after-seconds=0', '--reclaim-min-run-seconds=0'];

export const openUnderFairShare = (objects: readonly KubeObject[]): Promise<StoredCluster> =>
  openStoredCluster(objects, undefined, { sharing: SHARING });

export interface Rollback {
  /** What `mezzo check-rollback` listed just before the rollback. */
  readonly harms: readonly Harm[];
  readonly failed: boolean;
  /** The Pods that were running, and that the release has stopped. */
  readonly stopped: readonly Pod[];
}

/** Asks the command, and then replaces today's operator with that of the release for some time. */
export async function rollBack(
  cluster: StoredCluster,
  release: Release,
  forMs = 40_000,
): Promise<Rollback> {
  const { api, clock } = cluster;
  const answer = await runCommand({ ...cluster, url: '' }, ['check-rollback', release]);
  await cluster.stop();
  const running = ([...api.all(PODS)] as Pod[]).filter(
    ({ metadata, status }) => status?.phase === 'Running' && !metadata.deletionTimestamp,
  );
  const deleted = new Set<string | undefined>();
  api.onCommit(({ change: { type, object } }) => {
    if (type === 'deleted' || object.metadata.deletionTimestamp) deleted.add(object.metadata.uid);
  });
  const operator = await startReleasedOperator(release, cluster, FLAGS);
  await clock.advance(forMs);
  await Promise.all([operator.stop(), clock.advance(1_000)]);
  return {
    harms: (answer.data as Pick<Rollback, 'harms'>).harms,
    failed: answer.failed === true,
    stopped: running.filter(({ metadata }) => deleted.has(metadata.uid)),
  };
}
