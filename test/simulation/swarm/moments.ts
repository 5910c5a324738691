// An event of a story can wait for a write of the operator. This file recognizes those writes.

import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import type { Commit } from '../../support/fakeApiServer.ts';
import { isEvicted, isGated, isGuestAdmission } from '../guests/guestFacts.ts';
import { burstOf } from '../model/fit/bursts.ts';
import { hasFinished } from '../model/observed/scene.ts';
import { cronTargetOf } from '../oracles.ts';
import { isMezzo, isTerminal } from '../podFacts.ts';

// These predicates aim events, such as the kills of the leader. They judge nothing, so they may read the operator's records.

type Test = (commit: Commit) => boolean;

/** Tests whether the commit makes `isTrue` true of its object. */
const becomes =
  <T>(isTrue: (object: T) => boolean): Test =>
  ({ change: { object, previous } }) =>
    isTrue(object as T) && (previous === undefined || !isTrue(previous as T));

const podBecomes =
  (isTrue: (pod: Pod) => boolean): Test =>
  (commit) =>
    commit.ref.plural === PODS.plural && becomes(isTrue)(commit);

const recordBecomes = (phase: string): Test =>
  becomes<ServiceJobObject>(({ status }) =>
    (status?.preemptions ?? []).some((record) => record.phase === phase),
  );

const isReplaced = ({ metadata }: Pod): boolean =>
  metadata.annotations?.[ANNOTATION.intent] === 'restart';

/** The writes after which the leader has unfinished work that the next leader must take over. */
export const MOMENTS = {
  'a preemption is intended': recordBecomes('Intended'),
  'a victim is evicted': podBecomes(isEvicted),
  'room is held': recordBecomes('Held'),
  'room is gathered': becomes<ServiceJobObject>(({ status }) => status?.gathering !== undefined),
  'a burst runs': becomes<ServiceJobObject>((job) => burstOf(job)?.phase === 'Running'),
  'an update stops an instance': podBecomes(isReplaced),
  'a replaced instance ends': podBecomes((pod) => isReplaced(pod) && isTerminal(pod)),
  'a task is stopped': podBecomes(({ metadata }) => metadata.deletionTimestamp !== undefined),
  'a move begins': becomes<ServiceJobObject>(({ status }) =>
    (status?.preemptions ?? []).some(({ phase, moves }) => moves && phase === 'Intended'),
  ),
  'a run is created': becomes<KubeObject>((object) => cronTargetOf(object) !== undefined),
  'a task finishes': podBecomes(hasFinished),
  'a task is created': podBecomes(({ metadata }) => metadata.labels?.[LABEL.job] !== undefined),
  'a framework launches': podBecomes((pod) => isMezzo(pod) && !pod.metadata.labels?.[LABEL.job]),
  'a guest is nominated': podBecomes((pod) => isGated(pod) && !!pod.status?.nominatedNodeName),
  'a guest is released': ({ change }) => isGuestAdmission(change),
} as const satisfies Record<string, Test>;
export type Moment = keyof typeof MOMENTS;

export const isMoment = (moment: Moment, commit: Commit): boolean =>
  commit.change.type !== 'deleted' && MOMENTS[moment](commit);
