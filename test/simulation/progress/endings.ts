import { PLACEHOLDER_LABEL } from '../../../common/model/labels.ts';
import { DISRUPTION_BUDGETS } from '../../../common/schema/kubeKinds.ts';
import { MAINTENANCE_WINDOWS, QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { TOPOLOGY } from '../model/changes.ts';
import { readAmounts } from '../model/facts/amounts.ts';
import { type Facts, REACTION_MS } from '../model/facts/facts.ts';
import type { PodRecord } from '../model/facts/podRecord.ts';
import { demandsOf } from '../model/fit/demands.ts';
import { type Job, type Labels, matches } from '../model/observed/cluster.ts';
import type { Rest } from '../model/observed/restScene.ts';
import { NEXT_ASK_MS } from '../stage.ts';
import { act } from '../swarm/events.ts';
import { pronounce, type Verdict } from '../swarm/judges/judge.ts';
import type { Run } from '../swarm/run.ts';

/** Pauses of moves, the rate of reclaim and a new leader's wait for former writes last a minute. */
const SETTLED_MS = 65_000;
const LARGE = 96;
const RESTRICTIONS = [
  ['window', MAINTENANCE_WINDOWS],
  ['quota', QUOTAS],
  ['budget', DISRUPTION_BUDGETS],
] as const;

const askerOf = ({ pod }: PodRecord) => pod.metadata.labels?.[PLACEHOLDER_LABEL];

/** Whether a placeholder has asked its pool for five minutes, and one for the next pool replaces it. */
function yieldsToNextAsk(facts: Facts, old: PodRecord): boolean {
  const stoppedMs = old.stopped?.atMs ?? 0;
  return (
    askerOf(old) !== undefined &&
    stoppedMs - old.createdMs >= NEXT_ASK_MS &&
    facts.pods.some(
      (next) =>
        askerOf(next) === askerOf(old) && Math.abs(next.createdMs - stoppedMs) <= REACTION_MS,
    )
  );
}

/** A new leader starts and stops nothing in a cluster at rest. */
export async function playFreshLeader(run: Run): Promise<void> {
  const { facts } = run.stage;
  await run.rest(SETTLED_MS);
  if (run.hasFailed) return;
  const killedMs = facts.nowMs;
  act(run, { kind: 'killOperator' });
  await run.rest(SETTLED_MS);
  const changed = facts.pods.filter(
    (record) =>
      ((record.stopped ?? record.placed)?.atMs ?? 0) > killedMs && !yieldsToNextAsk(facts, record),
  );
  pronounce(run, 'new leaders', 'convergence', {
    subject: changed.map(({ pod }) => pod.metadata.name).join(', '),
    fault: changed.length > 0 && 'a new leader changes a cluster at rest',
  });
}

/** Removes all restrictions, and adds a large node for each kind of node. */
export async function playPlenty(run: Run): Promise<void> {
  const { api, facts } = run.stage;
  run.forgetMoments();
  act(run, { kind: 'openNodes' });
  for (const [of, ref] of RESTRICTIONS)
    for (const { metadata } of Array.from(api.all(ref)))
      if (!metadata.ownerReferences) act(run, { kind: 'delete', of, name: metadata.name });
  const nodes = facts.nodeNames.flatMap((name) => facts.nodeVersions(name, -Infinity));
  const gpus = nodes.some(({ status }) => readAmounts(status?.allocatable).gpus) ? LARGE : 0;
  const kinds = new Set(
    nodes.map(({ metadata }) => JSON.stringify({ ...metadata.labels, [TOPOLOGY.host]: undefined })),
  );
  for (const [at, kind] of [...kinds].entries())
    act(run, {
      kind: 'node',
      name: `plenty-${at}`,
      cpus: LARGE,
      gpus,
      labels: JSON.parse(kind) as Labels,
    });
  await run.wait(2);
  if ([...run.plans.values()].some(({ tier }) => tier === 'revocable'))
    act(run, { kind: 'lend', millis: 20_000 });
  run.hasPlenty = true;
  await run.rest();
  run.hasPlenty = false;
}

const hasRules = ({ ports, affinity, antiAffinity, maxPerValue, poolList = [] }: Job): boolean =>
  [ports, affinity, antiAffinity, maxPerValue, poolList].some(({ length }) => length > 0);

/** With plenty of room nothing waits. This judge does not ask the reference whether a task fits. */
export function judgePlenty(rest: Rest): readonly Verdict[] {
  const { run, scene } = rest;
  if (!run.hasPlenty) return [];
  const demands = demandsOf(rest);
  const avoided = scene.pods.flatMap(({ antiAffinity }) => antiAffinity);
  return scene.jobs.map((job) => ({
    subject: `${job.name} ("${job.status.pending?.summary}")`,
    fault: demands.some((demand) => demand.job === job) && 'work waits beside plenty of room',
    excuse:
      (hasRules(job) ||
        avoided.some(({ labels }) => matches(labels, job.labels)) ||
        demands.some(
          ({ name, gang, tasks }) =>
            job.name.startsWith(name) &&
            gang?.label &&
            tasks.some(({ nodeSelector }) => nodeSelector),
        )) &&
      'it has placement rules',
  }));
}
