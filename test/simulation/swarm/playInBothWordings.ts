import { setImmediate } from 'node:timers/promises';
import { decideReport } from '../../../cli/src/doctor/decideReport.ts';
import { WORK_KINDS, workOf } from '../../../cli/src/doctor/gather/gatherSnapshot.ts';
import { podFactOf } from '../../../cli/src/doctor/podFact.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { POOLS, QUOTAS, ROLES, type ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { HEALTHY } from '../../support/doctorFacts.ts';
import { inCodes } from '../../support/inCodes.ts';
import { isTerminal, podsIn } from '../podFacts.ts';
import type { Stage } from '../stage.ts';
import { ALL_JUDGES, play } from './play.ts';
import type { JudgeOf } from './run.ts';
import type { StoredStory } from './story.ts';

/** What one play of a story has shown. */
class Recording {
  /** Each write of a Pod, with its time, node and state. */
  readonly pods: string[] = [];
  /** What `mezzo doctor` finds whenever the cluster is at rest, and at the end. */
  readonly checks: string[] = [];
  /** The stored messages of waits and updates. */
  readonly messages = new Set<string>();
  readonly restEndsMs: number[] = [];
  endMs = 0;

  readonly record: JudgeOf = ({ stage }) => {
    stage.api.onCommit(({ ref, change: { type, object } }) => {
      if (ref.plural === PODS.plural)
        this.pods.push(`${stage.clock.monotonicMs()} ${type} ${describePod(object as Pod)}`);
      const { pending, update } = (object as ServiceJobObject).status ?? {};
      for (const message of [pending?.summary, update?.message])
        if (message) this.messages.add(message);
    });
    return {
      onRest: () => {
        this.restEndsMs.push(stage.clock.monotonicMs());
        this.checks.push(...askDoctor(stage));
      },
      onEnd: async () => {
        // The operator may still be reacting to the last action.
        await setImmediate();
        this.endMs = stage.clock.monotonicMs();
        this.checks.push(...askDoctor(stage));
      },
    };
  };
}

function describePod({ metadata, spec, status }: Pod): string {
  const gates = spec.schedulingGates?.map(({ name }) => name).join();
  const node = spec.nodeName ?? status?.nominatedNodeName;
  const state = metadata.deletionTimestamp === undefined ? status?.phase : 'Terminating';
  return [`${metadata.namespace}/${metadata.name}`, gates, node, state].filter(Boolean).join(' ');
}

/** Runs the checks on the objects of the story, in an installation that is healthy otherwise. */
function askDoctor({ api, clock }: Stage): readonly string[] {
  const all = (ref: ResourceRef) => [...api.all(ref)] as never[];
  const facts = {
    ...HEALTHY,
    nowMs: clock.nowMs(),
    health: { ...HEALTHY.health, selfChecks: { certificates: {} } },
    namespaces: [],
    pods: podsIn(api).flatMap((pod) => (isTerminal(pod) ? [] : (podFactOf(pod, undefined) ?? []))),
    work: WORK_KINDS.flatMap(all).map(workOf),
    roles: all(ROLES),
    quotas: all(QUOTAS),
    pools: all(POOLS),
    budgets: all(DISRUPTION_BUDGETS),
  };
  return decideReport({ facts, unread: {} }).findings.flatMap(({ check, cases }) =>
    cases.map(({ where }) => `${clock.monotonicMs()} ${check} ${where}`),
  );
}

/** Takes the place of the judges, of which some read messages: each rest lasts as long as it did. */
const restingLike =
  ({ restEndsMs, endMs }: Recording): JudgeOf =>
  (run) => {
    const { api, clock, guests } = run.stage;
    // The judge of the guests' events belongs to the stage, and reads their sentences too.
    api.onCommit(() => {
      const others = guests?.findings.filter(({ oracle }) => oracle !== 'explained') ?? [];
      guests?.findings.splice(0, Infinity, ...others);
    });
    const endsMs = [...restEndsMs];
    return {
      isAtRest: () => clock.monotonicMs() >= (endsMs[0] ?? 0),
      onRest: () => void endsMs.shift(),
      async onEnd() {
        while (endsMs.length > 0 && !run.hasFailed) await run.rest();
        if (endMs > clock.monotonicMs()) await clock.advance(endMs - clock.monotonicMs());
      },
    };
  };

/** Plays a story with Mezzo's sentences, and again with each sentence replaced by its code. */
export async function playInBothWordings(story: StoredStory) {
  const options = { seed: story.seed };
  const worded = new Recording();
  const first = await play(story, options, [...ALL_JUDGES, worded.record]);
  const coded = new Recording();
  const second = await inCodes(() => play(story, options, [restingLike(worded), coded.record]));
  return { worded, coded, violations: [...first.violations, ...second.violations] };
}
