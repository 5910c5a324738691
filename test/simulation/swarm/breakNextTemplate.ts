import { LABEL } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import type { Facts } from '../model/facts/facts.ts';
import { instanceOf } from '../model/facts/podRecord.ts';

/** The default of `update.progressDeadlineSeconds`. */
export const PROGRESS_DEADLINE_MS = 600_000;

const revisionOf = ({ metadata: { labels } }: KubeObject): string | undefined =>
  labels?.['pod-template-hash'] ?? labels?.[LABEL.templateHash];

/** No Pod of the app's next template becomes ready, as with a wrong image. A later template works. */
export function breakNextTemplate({ api, pods }: Facts, app: string): void {
  const isOfApp = ({ metadata }: KubeObject): boolean => metadata.labels?.['app'] === app;
  const known = new Set(
    pods
      .map(({ pod }) => pod)
      .filter(isOfApp)
      .map(revisionOf),
  );
  let broken: string | undefined;
  api.admissions.add((object, { ref, old }) => {
    if (ref.plural !== PODS.plural || old || !isOfApp(object)) return object;
    const revision = revisionOf(object);
    if (!known.has(revision)) broken ??= revision;
    if (revision === undefined || revision !== broken) return object;
    const annotations = { ...object.metadata.annotations, [FAILS_TO_START]: 'true' };
    return { ...object, metadata: { ...object.metadata, annotations } };
  });
}

/**
 * The updates of the stories tolerate all failures, so each instance that never becomes ready takes one
 * progress deadline. Returns that time for the longest update. An instance counts once, so a loop gains none.
 */
export function brokenRolloutsMs({ pods }: Facts): number {
  const broken = pods.filter(
    (record) =>
      record.kind === 'task' && record.pod.metadata.annotations?.[FAILS_TO_START] !== undefined,
  );
  const counts = Array.from(
    Map.groupBy(broken, ({ owner }) => owner).values(),
    (own) => new Set(own.map(instanceOf)).size,
  );
  return PROGRESS_DEADLINE_MS * Math.max(0, ...counts);
}
