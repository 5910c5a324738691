import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import { workloadOf } from '../../../common/schema/guestOwner.ts';
import type { Decision } from '../placement/preemption/decidePreemption.ts';
import { shownFrameworkOf } from '../tasks/shownFramework.ts';
import type { Demand } from './imagineWorkloads.ts';
import { headOf } from './lines.ts';
import { type Outcome, plansOf, type Rehearsal, roomOf, type Setting } from './rehearsal.ts';
import { preemptionDelayMs } from './turnOrder.ts';
import type { Line, Subject, WhatIf } from './types.ts';

type Part = Pick<WhatIf, 'why' | 'heldBack' | 'preempts' | 'unjudged' | 'notes'> & {
  readonly agents: readonly AgentId[];
};

/** Returns the answer for one workload, from the outcomes of its lines. */
export function describeOutcome(
  setting: Setting,
  rehearsal: Rehearsal,
  subject: Subject,
  added: Demand['added'],
): WhatIf {
  const parts = setting.lines
    .filter(({ subjects }) => subjects.includes(subject))
    .map((line) => describeLine(setting, line, rehearsal.outcomeOf(line), subject));
  const { known } = subject;
  const { expected = 0, why: fault } = added.get(subject) ?? {};
  const waiting = parts.find((part) => part.why !== undefined);
  const why = waiting?.why ?? known.why ?? fault;
  const omitted = [
    ...parts.map((part) => part.unjudged),
    waiting && subject.unjudgedIfWaiting,
    known.unjudged,
  ];
  const unjudged = [...new Set(omitted.filter((text) => text !== undefined))].join('; ');
  const notes = [...(known.notes ?? []), ...parts.flatMap((part) => part.notes ?? [])];
  const preempts = joinPreemptions(parts.flatMap((part) => part.preempts ?? []));
  return {
    ...known,
    wanted: Math.max(known.wanted, known.asked + expected),
    asked: known.asked + expected,
    starts: countStarts(parts.flatMap(({ agents }) => agents)),
    ...(why && { why }),
    ...(waiting?.heldBack && { heldBack: waiting.heldBack }),
    ...(preempts && { preempts }),
    ...(unjudged && { unjudged }),
    ...(notes.length > 0 && { notes }),
  };
}

const countStarts = (agents: readonly AgentId[]): WhatIf['starts'] =>
  Array.from(
    Map.groupBy(agents, (agent) => agent),
    ([agent, { length }]) => ({ agent, instances: length }),
  );

function joinPreemptions(all: readonly NonNullable<WhatIf['preempts']>[]): WhatIf['preempts'] {
  const total = (field: 'instances' | 'victims'): number =>
    all.reduce((sum, { inAll }) => sum + inAll[field], 0);
  return (
    all[0] && { ...all[0], inAll: { instances: total('instances'), victims: total('victims') } }
  );
}

/** A gang of several workloads preempts as one, so the first of them reports the victims of all. */
function describeLine(setting: Setting, line: Line, outcome: Outcome, subject: Subject): Part {
  const { together, subjects, tasks } = line;
  const agents = outcome.batches.flatMap((batch) =>
    batch.agents.filter(
      (_agent, at) => subjects[tasks.indexOf(batch.tasks[at] ?? tasks[0])] === subject,
    ),
  );
  const { why: lack, heldBack } = outcome.batches.find(({ whyNot }) => whyNot.why)?.whyNot ?? {};
  const why = lack && lack + whyNoPlan(setting, outcome);
  const preempts = outcome.isServed ? preemptionOf(setting, line, outcome) : undefined;
  const isFirst = subject === subjects[0];
  const hasSizes = outcome.batches.some(({ group }) => group.resources !== headOf(line).resources);
  const part: Part = {
    agents,
    ...(why && { why, heldBack }),
    ...(preempts && isFirst && { preempts }),
    ...(preempts && isFirst && hasSizes && { unjudged: UNEQUAL_MEMBERS }),
    ...(preempts &&
      !isFirst && {
        notes: [`its gang would preempt, as the answer for ${subjects[0].name} says`],
      }),
  };
  const room = roomOf(outcome);
  if (room >= together) return part;
  if (room === tasks.length)
    return {
      ...part,
      unjudged: `whether all ${together} instances of the gang have capacity; none starts otherwise`,
    };
  return {
    ...part,
    agents: [],
    why: `the gang starts ${together} instances or none, and there is capacity for ${room}; for the next one: ${why}`,
  };
}

const UNEQUAL_MEMBERS = 'the exact victims, because its Pods differ in size';

/** Replaces a reason that may name objects of other namespaces. */
const BLOCKED =
  'preemption is blocked, because the tasks that could free capacity may not be evicted now';

function whyNoPlan({ hidesOtherNamespaces }: Setting, outcome: Outcome): string {
  const noPlan = outcome.decisions.find((decision) => decision.noPlan)?.noPlan;
  if (noPlan === undefined) return '';
  const { length } = plansOf(outcome);
  const why =
    hidesOtherNamespaces && noPlan.kind === 'blocked' ? BLOCKED : describeWait(noPlan.causes);
  return `; ${length === 0 ? '' : `beyond ${length} instance(s), `}${why}`;
}

const firstPlanOf = ({ plans, takesHeldRoom }: Decision) =>
  plans.find(({ victims, rescind }) => victims.length + rescind.length > 0) ??
  (takesHeldRoom ? plans[0] : undefined);

/** Returns the preemption that the next instance would start. */
function preemptionOf({ cluster }: Setting, line: Line, outcome: Outcome): WhatIf['preempts'] {
  const [plan] = outcome.decisions.flatMap((decision) => firstPlanOf(decision) ?? []);
  if (plan === undefined) return undefined;
  const [plans, room] = [plansOf(outcome), roomOf(outcome)];
  return {
    agent: plan.agent.id,
    afterSeconds: (preemptionDelayMs(cluster, headOf(line)) ?? 0) / 1000,
    ...(plan.rule && { rule: plan.rule }),
    victims: plan.victims.map((victim) => {
      const job = victim.jobKey ?? shownFrameworkOf(cluster.world, victim);
      const workload = victim.pod.guest ? workloadOf(victim.pod) : job;
      return { pod: victim.key, job, workload, role: victim.role };
    }),
    offers: plan.rescind.length,
    inAll: {
      // The members of a gang that have free room wait for the victims too.
      instances: plans.length + (room < line.together ? room : 0),
      victims: plans.flatMap(({ victims }) => victims).length,
    },
  };
}
