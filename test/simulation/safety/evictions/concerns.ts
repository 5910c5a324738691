import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { jobNameOf, recordedJobOf } from '../../guests/guestJobs.ts';
import type { PodRecord } from '../../model/facts/podRecord.ts';
import { neverStarts } from '../../model/observed/restScene.ts';
import type { Run } from '../../swarm/run.ts';
import type { Event } from '../../swarm/story.ts';
import { findDisturbance } from '../disturbance.ts';

/** A preemption or move. Only what concerns it can excuse its failure. */
export interface Attempt {
  /** The workload that waits. */
  readonly owner: KubeObject;
  /** The nodes on which it, the other members of its gang, or a moved task would start. */
  readonly nodes: readonly string[];
  /** Its victims, or the tasks that it moves. */
  readonly pods: readonly PodRecord[];
  /** Why it has ended. */
  readonly message?: string | undefined;
}

/** The causes that a Pod on any node can have. */
const RULES_OF_PODS = /[aA]ffinity|topologySpread|constraint on/;
const QUOTAS = /limit|guarantee/;
/** New work can take the room of a preemption, of a gang, or of a moved task. */
const LOST_ROOM = /lost (their capacity|its reserved capacity|its place)/;

const nameOf = ({ owner }: Attempt): string => recordedJobOf(owner) ?? owner.metadata.name;

/** The name of a Pod, a run or a part begins with that of its owner. */
const areRelated = (left: string, right: string): boolean =>
  `${left}-`.startsWith(`${right}-`) || `${right}-`.startsWith(`${left}-`);

function subjectsOf(event: Event): readonly string[] {
  if (event.kind === 'framework') return ['grower'];
  if (event.kind === 'gang') return [event.plan.name];
  const { name, app, node } = event as { name?: string; app?: string; node?: string };
  return [name, app, node].flatMap((subject) => subject ?? []);
}

/** Whether an event since `sinceMs` has hit the leader, or the attempt's jobs, nodes, quota or budgets. */
export function hasEventFor(run: Run, attempt: Attempt, sinceMs: number): boolean {
  const { facts, books } = run.stage;
  const { owner, pods, message = '' } = attempt;
  const { role, tier = 'preemptible', priority = 0, after = [] } = (owner as ServiceJobObject).spec;
  // A drain or an update may need the room for a task that runs elsewhere.
  const own = facts.aliveSince(sinceMs).filter(({ pod }) => jobNameOf(pod) === nameOf(attempt));
  const nodes = [...attempt.nodes, ...[...pods, ...own].map(({ node }) => node)];
  const jobs = [...after.map(({ job }) => job), ...pods.flatMap(({ pod }) => jobNameOf(pod) ?? [])];
  const names = [nameOf(attempt), ...jobs, ...nodes];
  const isWork = (name: string): boolean => run.plans.has(name) || run.gangs.has(name);
  const concerns = (event: Event): boolean =>
    event.kind === 'killOperator' ||
    event.kind === 'fault' ||
    subjectsOf(event).some(
      (subject) =>
        names.some((name) => areRelated(name, subject)) ||
        (LOST_ROOM.test(message) && isWork(subject)),
    );
  const events = run.events.filter(({ atMs }) => atMs >= sinceMs);
  if (events.length === 0) return false;
  const roles = [role, ...pods.flatMap((pod) => pod.role ?? [])];
  const ranks = roles.map((path) => ({ role: path, tier, priority }));
  return (
    events.some(({ event }) => concerns(event)) ||
    RULES_OF_PODS.test(message) ||
    message.includes('capacity has come free') ||
    findDisturbance(books, { atMs: events[0]?.atMs ?? 0, ranks, pods, nodes }) !== undefined
  );
}

/** Whether the attempt waits for a Pod that never starts, or that is stuck by `soonMs`. */
export function awaitsHangingPod({ stage }: Run, attempt: Attempt, soonMs: number): boolean {
  const { nodes, pods, message = '' } = attempt;
  const jobs = [nameOf(attempt), ...pods.map(({ pod }) => jobNameOf(pod))];
  const isOfJobs = ({ pod }: PodRecord): boolean => jobs.includes(jobNameOf(pod));
  const isInTheWay = (record: PodRecord): boolean =>
    isOfJobs(record) ||
    nodes.includes(record.node) ||
    [RULES_OF_PODS, QUOTAS].some((cause) => cause.test(message));
  return stage.facts.live.some((record) =>
    stage.facts.stuckMs(record) <= soonMs
      ? isInTheWay(record)
      : neverStarts(record) && isOfJobs(record),
  );
}
