// Kueue has a label that limits how long a Job or another owner may run. This file reads that
// limit, and computes the time that the owner has used. An annotation on the owner records the time
// used up to when it was written: that of the finished runs, and of the runs that were still open.

import { z } from 'zod';
import {
  KUEUE_LABEL,
  positiveNumber,
  QUEUE_LABEL,
  RUN_TIME,
} from '../../../common/model/queues.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { parseJson } from '../../../common/schema/parseJson.ts';
import { timeOf } from '../tasks/podTimes.ts';

/** The time in which a Pod was on its node. */
export interface Run {
  readonly startMs: number;
  readonly endMs: number | undefined;
}

/** The value of `RUN_TIME`. It has the object's uid, so that a copy starts at 0. */
const Recorded = z.object({ uid: z.string(), seconds: z.number().min(0), untilMs: z.number() });

export const runRecord = ({ metadata }: KubeObject, seconds: number, untilMs: number) => ({
  [RUN_TIME]: JSON.stringify({ uid: metadata.uid, seconds, untilMs }),
});

/** Like Kueue, this ignores the limit of an object that names no queue. A malformed limit is NaN. */
export function maxRunSecondsOf({ metadata: { labels = {} } }: KubeObject): number | undefined {
  const text = labels[KUEUE_LABEL.maxRunSeconds];
  if (text === undefined || !labels[QUEUE_LABEL]) return undefined;
  return positiveNumber(text) ?? Number.NaN;
}

/** Returns for how long at least one Pod of the object has run: the recorded time, and that since. */
export function decideRunSeconds(object: KubeObject, runs: readonly Run[], nowMs: number): number {
  // The runs of an earlier object of this name do not count.
  const createdMs = timeOf(object.metadata.creationTimestamp) ?? 0;
  const record = parseJson(Recorded, object.metadata.annotations?.[RUN_TIME]);
  const isOwn = record !== undefined && record.uid === object.metadata.uid;
  let { seconds, untilMs } = isOwn ? record : { seconds: 0, untilMs: createdMs };
  // `untilMs` is the time up to which runs are counted, so that overlapping runs count only once.
  for (const { startMs, endMs = nowMs } of runs.toSorted((a, b) => a.startMs - b.startMs)) {
    seconds += Math.max(0, Math.min(endMs, nowMs) - Math.max(startMs, untilMs)) / 1000;
    untilMs = Math.max(untilMs, endMs);
  }
  return seconds;
}
