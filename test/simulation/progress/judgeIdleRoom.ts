import { jobNameOf } from '../guests/guestJobs.ts';
import { type PodRecord, stopIntent } from '../model/facts/podRecord.ts';
import { canStart, type Demand, demandsOf, isFor } from '../model/fit/demands.ts';
import { fits, outranks } from '../model/fit/reference.ts';
import { isOpen, type LivePod, ownerOf } from '../model/observed/cluster.ts';
import {
  guaranteesIn,
  type Rest,
  recordOf,
  type Sampler,
  workloads,
} from '../model/observed/restScene.ts';
import { branch, policyBetween } from '../model/observed/scene.ts';
import { copies } from '../model/shares/taskClasses.ts';
import { firstExcuse, pronounce } from '../swarm/judges/judge.ts';
import type { Run } from '../swarm/run.ts';

// Room may idle for a workload until the batch tasks that ran at the beginning have ended. The
// workload must then start. A status only says for whom room is held; Pods and specs say that it idles.

/** A task that starts this soon may have had its offer or its victims before. */
const DECIDED_MS = 11_000;
/** Room may idle this long after those tasks have ended. */
const OVERTIME_MS = 25_000;
/** A hold that has kept work waiting for this long is not given up without a cause. */
const LONG_MS = 60_000;
/** A hold without a known start is given up if it has not grown for this long. */
const STALLED_MS = 1_800_000;

/** The time since room began to idle for a workload. A start of the workload ends it, and so does any event. */
interface Spell {
  readonly sinceMs: number;
  idleMs: number;
  overtimeMs: number;
  /** When room was last held, and where. */
  heldMs: number;
  nodes: readonly string[];
}

/** The status of a gang of several parts is in its PodSet, and in none of its jobs. */
const statusesOf = ({ facts }: Rest, holder: Demand) =>
  workloads(facts).flatMap((workload) => (isFor(workload, holder) && workload.status) || []);

const heldNodes = (rest: Rest, holder: Demand): readonly string[] =>
  statusesOf(rest, holder)
    .flatMap(({ gathering }) => gathering?.places ?? [])
    .map(({ agent }) => agent);

/** Returns work that would start on these nodes if the holder's room were its own. */
const keptOutBy = (rest: Rest, holder: Demand, nodes: readonly string[]): Demand | undefined =>
  demandsOf(rest).find(
    (other) =>
      other.name !== holder.name &&
      !canStart(rest, other) &&
      canStart(rest, { ...other, name: holder.name }, rest.scene, ({ name }) =>
        nodes.includes(name),
      ),
  );

const startsSince = ({ facts }: Rest, sinceMs: number): readonly PodRecord[] =>
  facts.pods.filter(({ placed }) => placed && placed.atMs >= sinceMs);

/** Whether the hold has waited `STALLED_MS` for a batch task without a time limit, while nothing ended beside it. */
function hasStalled({ run, facts, scene }: Rest, { sinceMs, heldMs, nodes }: Spell): boolean {
  const fromMs = heldMs - STALLED_MS + DECIDED_MS;
  const isEndless = (pod: LivePod): boolean => {
    const { name = '', isAdhoc } = ownerOf(scene, pod) ?? {};
    const spec = run.plans.get(name)?.spec ?? {};
    const hasLimit = 'maxRunSeconds' in spec || 'activeDeadlineSeconds' in spec;
    return isAdhoc === true && !hasLimit && (recordOf(facts, pod).placed?.atMs ?? 0) < fromMs;
  };
  return (
    sinceMs < fromMs &&
    scene.pods.some((pod) => nodes.includes(pod.node) && isEndless(pod)) &&
    !facts.pods.some(
      ({ node, endedMs = 0 }) => nodes.includes(node) && fromMs < endedMs && endedMs < heldMs,
    )
  );
}

/**
 * Whether an update of more important work has stopped the Pod, and the successor fits on a held node.
 * That room is then held for the successor until the Pod has ended, wherever it runs, and is not
 * accumulated.
 * Source: design/reserved-capacity.md.
 */
function awaitsSuccessor(rest: Rest, holder: Demand, pod: LivePod): boolean {
  const { facts, scene } = rest;
  const [job, nodes] = [ownerOf(scene, pod), heldNodes(rest, holder)];
  return (
    pod.state === 'terminating' &&
    stopIntent(recordOf(facts, pod)) === 'restart' &&
    job !== undefined &&
    outranks(job, holder.job) &&
    scene.agents.some((agent) => nodes.includes(agent.name) && fits(scene, job, agent))
  );
}

function excuseFor(rest: Rest, holder: Demand, spell: Spell): string | undefined {
  const [{ scene, facts }, { job }, { sinceMs }] = [rest, holder, spell];
  const names = new Set(startsSince(rest, sinceMs).map(({ pod }) => jobNameOf(pod)));
  const started = scene.jobs.filter(({ name }) => names.has(name));
  const victims = statusesOf(rest, holder)
    .flatMap(({ preemptions = [] }) => preemptions.filter(isOpen))
    .flatMap((record) => record.victims);
  const excuses = {
    'more important work has started': started.some((other) => outranks(other, job)),
    'work with a guarantee has started': started.some(({ role, amounts }) =>
      guaranteesIn(scene).some(
        (quota) =>
          branch(role, job.role).includes(quota.role) && copies(amounts, quota.guarantees) > 0,
      ),
    ),
    'a service is too young to be reclaimed': scene.pods.some((pod) => {
      const { role = job.role, isAdhoc } = ownerOf(scene, pod) ?? {};
      const { reclaim, minRunSeconds } = policyBetween(scene, job.role, role);
      const isOld = facts.hasHad(
        1000 * minRunSeconds + OVERTIME_MS,
        recordOf(facts, pod).placed?.atMs ?? 0,
      );
      return role !== job.role && !isAdhoc && reclaim !== 'Never' && !isOld;
    }),
    "a framework's task has notice": scene.pods.some(
      (pod) => ownerOf(scene, pod)?.framework && victims.some(({ uid }) => uid === pod.uid),
    ),
    'a task without a time limit has not ended for 30 minutes': hasStalled(rest, spell),
    'the room is held for a more important successor': scene.pods.some((pod) =>
      awaitsSuccessor(rest, holder, pod),
    ),
    'a Pod is slow to stop': scene.pods.some(
      ({ state, node }) => state === 'terminating' && heldNodes(rest, holder).includes(node),
    ),
  };
  return firstExcuse(excuses);
}

const beginSpell = (nowMs: number): Spell => ({
  sinceMs: nowMs,
  idleMs: 0,
  overtimeMs: 0,
  heldMs: nowMs,
  nodes: [],
});

const awaitsBatch = ({ facts, scene }: Rest, { name }: Demand, { sinceMs }: Spell): boolean =>
  scene.pods.some(
    (pod) =>
      ownerOf(scene, pod)?.isAdhoc &&
      !pod.task?.job.startsWith(name) &&
      (recordOf(facts, pod).placed?.atMs ?? 0) <= sinceMs + DECIDED_MS,
  );

function faultOf({ overtimeMs, idleMs, heldMs }: Spell, nowMs: number): string | false {
  if (overtimeMs > OVERTIME_MS) return 'room idles for work that does not start';
  return idleMs >= LONG_MS && nowMs - heldMs > OVERTIME_MS && 'room has idled in vain';
}

/** Returns the judge of room that is held in vain. It is called every `stepMs`. */
export function judgeIdleRoom(run: Run, stepMs: number): Sampler {
  const { facts } = run.stage;
  const spells = new Map<string, Spell>();
  return (read, calmSinceMs) => {
    if (spells.size === 0 && !workloads(facts).some(({ status }) => status?.gathering)) return;
    const rest = read();
    const demands = demandsOf(rest);
    for (const [subject, spell] of spells) {
      const { sinceMs, idleMs, heldMs } = spell;
      const holder = demands.find(({ name }) => name === subject);
      const hasStarted = startsSince(rest, sinceMs).some(({ pod }) =>
        jobNameOf(pod)?.startsWith(subject),
      );
      if (hasStarted) pronounce(run, 'idle room', 'holds', { subject });
      // A brief hold that has ended does not date the next one, if that awaits other tasks.
      const overMs = facts.nowMs - heldMs;
      const isOutlived = holder && overMs > OVERTIME_MS && !awaitsBatch(rest, holder, spell);
      const isForgotten = idleMs <= DECIDED_MS && (overMs > LONG_MS || isOutlived);
      if (hasStarted || isForgotten || !holder || calmSinceMs >= sinceMs) spells.delete(subject);
    }
    for (const holder of demands) {
      const nodes = heldNodes(rest, holder);
      const waiter = nodes.length > 0 ? keptOutBy(rest, holder, nodes) : undefined;
      const spell = spells.get(holder.name) ?? (waiter && beginSpell(facts.nowMs));
      if (!spell) continue;
      spells.set(holder.name, spell);
      if (nodes.length > 0) Object.assign(spell, { heldMs: facts.nowMs, nodes });
      if (waiter) spell.idleMs += stepMs;
      if (waiter && !awaitsBatch(rest, holder, spell)) spell.overtimeMs += stepMs;
      const fault = faultOf(spell, facts.nowMs);
      if (!fault) continue;
      spells.delete(holder.name);
      const subject = `${holder.name} has kept other work out for ${spell.idleMs / 1000} s`;
      pronounce(run, 'idle room', 'holds', {
        subject,
        fault,
        excuse: excuseFor(rest, holder, spell),
      });
    }
  };
}
