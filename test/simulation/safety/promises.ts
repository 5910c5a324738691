// No Reservation gets a closed node, an update keeps to its budget of failures, and a protected
// Deployment keeps its room in a rollout.

import { equalJson } from '../../../common/model/hash.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import {
  RESERVATIONS,
  type ReservationObject,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { isReady, REACTION_MS } from '../model/facts/facts.ts';
import { instanceOf, isActive, type PodRecord, stopIntent } from '../model/facts/podRecord.ts';
import { refusingBudgets } from '../model/fit/reference.ts';
import { recordOf } from '../model/observed/restScene.ts';
import { firstExcuse, pronounce } from '../swarm/judges/judge.ts';
import type { JudgeOf } from '../swarm/run.ts';

const agentsOf = (object: unknown) =>
  (object as ReservationObject | undefined)?.status?.agents ?? [];

/** A Reservation gets no new node that is closed. */
const judgeBindings: JudgeOf = (run) => {
  const { api, facts } = run.stage;
  api.onCommit(({ ref, change: { type, object, previous } }) => {
    if (ref.plural !== RESERVATIONS.plural || type !== 'modified') return;
    const sinceMs = facts.nowMs - facts.lagMs - REACTION_MS;
    const wasClosed = (node: Node): boolean =>
      !isReady(node) ||
      node.spec?.unschedulable === true ||
      facts.windows
        .on(node)
        .some(({ fromMs, untilMs }) => fromMs < sinceMs && untilMs > facts.nowMs);
    for (const node of agentsOf(object).filter((name) => !agentsOf(previous).includes(name)))
      pronounce(run, 'bindings', 'placement', {
        subject: `${object.metadata.name} on ${node}`,
        fault:
          facts.nodeVersions(node, sinceMs).every(wasClosed) &&
          'a Reservation is bound to a closed node',
      });
  });
  return {};
};

/** An update that may roll back tries the image `broken` only as often as its spec allows. */
const judgeAttempts: JudgeOf = (run) => {
  const { api, facts } = run.stage;
  const isBroken = ({ pod }: PodRecord): boolean => pod.spec.containers[0]?.image === 'broken';
  api.onCommit(({ change: { type, object } }) => {
    const next = type === 'added' && facts.recordOf(object);
    if (!next || !isBroken(next)) return;
    const { owner = '' } = next;
    const job: ServiceJobObject | undefined = facts.jobs.get(owner)?.latest;
    const { update } = job?.spec ?? {};
    const failed = facts
      .podsOf(owner)
      .filter((old) => isBroken(old) && instanceOf(old) === instanceOf(next))
      .filter(({ pod }) => pod.status?.containerStatuses?.[0]?.state?.terminated?.exitCode === 1)
      .filter(({ stopped }) => !stopped);
    pronounce(run, 'attempts of updates', 'outcome', {
      subject: object.metadata.name,
      fault:
        failed.length > (update?.maxPerInstanceFailures ?? 0) &&
        'an update goes on after too many failures',
      excuse: failed.some(({ createdMs }) => createdMs < run.editedMs) && 'an event came between',
    });
  });
  return {};
};

/** If a budget allows no eviction, the restart of a Deployment leaves its room to no other work. */
const judgeProtectedRollouts: JudgeOf = (run) => {
  const { facts } = run.stage;
  let old: readonly PodRecord[] = [];
  return {
    onEvent(event) {
      old = [];
      if (event.kind !== 'restart' || !run.plans.get(event.name)?.isGuest) return;
      const { cluster } = run.observer;
      const pods = cluster.pods.filter(({ task }) => task?.job === event.name);
      if (pods.every((pod) => refusingBudgets(cluster, [pod]).length > 0))
        old = pods.map((pod) => recordOf(facts, pod));
    },
    onRest() {
      const [first] = old;
      if (first === undefined) return;
      const own = facts.podsOf(first.owner ?? '');
      const taker = facts.live
        .filter((other) => !own.includes(other) && old.some(({ node }) => node === other.node))
        .find(({ placed }) => (placed?.atMs ?? 0) > run.editedMs);
      const excuses = {
        'its node changed': old.some(({ node, createdMs }) => facts.hasChanged(node, createdMs)),
        'its size changed': own.some(({ amounts }) => !equalJson(amounts, first.amounts)),
        'a Pod was evicted': own.slice(own.indexOf(first)).some(stopIntent),
      };
      pronounce(run, 'protected rollouts', 'successor', {
        subject: `${first.owner} to ${taker?.pod.metadata.name}`,
        fault:
          taker &&
          own.filter(isActive).length < old.length &&
          'a protected Deployment loses its room in a rollout',
        excuse: firstExcuse(excuses),
      });
    },
  };
};

export const PROMISE_JUDGES = [judgeBindings, judgeAttempts, judgeProtectedRollouts];
