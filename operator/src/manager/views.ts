import { frameworkId } from '../../../common/model/ids.ts';
import { jobKeyOf } from '../../../common/model/job.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import { podSetKeysOf } from '../guests/guestBook.ts';
import type { FrameworkHub } from '../mesos/frameworks/hub.ts';
import { inEveryTurn, inHalfOfEachTurn } from '../runtime/inSlices.ts';
import type { LeaderElection } from '../runtime/leaderElection.ts';
import type { Quarantine } from '../runtime/quarantine.ts';
import { explainFramework } from '../scheduler/answers/explainFramework.ts';
import { requestedLines } from '../scheduler/frameworks/frameworkDemand.ts';
import { clusterHealth, clusterHealthSteps } from '../views/gatherHealth.ts';
import {
  agentViewSteps,
  agentViews,
  frameworkAccesses,
  jobViewSteps,
  jobViews,
  liveFrameworks,
  roleViewSteps,
  roleViews,
  taskRows,
} from '../views/gatherViews.ts';
import { podScope } from '../views/podScope.ts';
import { poolViewSteps } from '../views/poolViews.ts';
import type { ProcessHealth, ScrapedRows, Views } from '../views/types.ts';
import type { ControllerQueues } from './controllerQueues.ts';
import type { ControllerSet } from './controllerSet.ts';
import type { Watches } from './watches.ts';

export interface ViewedParts {
  readonly clock: Clock;
  readonly watches: Watches;
  readonly controllers: Pick<
    ControllerSet,
    | 'viewInput'
    | 'allocation'
    | 'audit'
    | 'frameworks'
    | 'preemption'
    | 'usageHistory'
    | 'workloads'
    | 'questions'
  >;
  readonly election: LeaderElection;
  readonly quarantine: Quarantine;
  readonly queues: ControllerQueues;
  readonly hub: () => FrameworkHub | undefined;
  readonly usage: UsageBoard;
  readonly journal: { behindMs(): number; sinceLossMs(): number | undefined } | undefined;
}

/** Creates the views of one operator's state, for users and monitoring. */
export function createViews(parts: ViewedParts): Views {
  const { clock, watches, election, usage } = parts;
  const input = () => parts.controllers.viewInput();
  const run = <T>(steps: Generator<void, T>) => inEveryTurn(steps, clock);
  const health = () => {
    const totals = parts.controllers.allocation.totals();
    const poolSteps = totals.pools && poolViewSteps({ totals, book: input().shares?.() });
    const requested = [...parts.controllers.frameworks.demands.values()].flatMap(requestedLines);
    const snapshot = totals.reserved.size > 0 ? input().gathered.snapshot : undefined;
    const facts = { poolSteps, requested, snapshot };
    return [watches.world, totals.consumption, clock.nowMs(), facts] as const;
  };
  function* scrapeSteps(render: (rows: ScrapedRows) => Generator<void, string>) {
    const cluster = yield* clusterHealthSteps(...health());
    const now = input();
    return yield* render({
      health: cluster,
      roles: yield* roleViewSteps(now),
      jobs: yield* jobViewSteps(now),
      agents: yield* agentViewSteps(now),
    });
  }
  return {
    roles: () => roleViews(input()),
    jobs: () => jobViews(input()),
    agents: () => agentViews(input()),
    sliced: {
      scrape: (render) => inHalfOfEachTurn(scrapeSteps(render), clock),
      roles: () => run(roleViewSteps(input())),
      jobs: () => run(jobViewSteps(input())),
      agents: () => run(agentViewSteps(input(), { hasFigures: true })),
    },
    tasks: () => taskRows(input()),
    usageOf: (task) => usage.usedBy(watches.world.pods.get(task)?.metadata.uid ?? ''),
    podScope: (key) => podScope(watches.world, key),
    frameworks: () => liveFrameworks(watches.world),
    frameworkAccesses: () => frameworkAccesses(watches.world),
    usageHistory: (role) => parts.controllers.usageHistory.view(role),
    why: (question) => presentReports(parts, question),
    whyNoOffers: (id) =>
      explainFramework({ ...parts.controllers, world: watches.world, clock }, frameworkId(id)),
    watchStalenessSeconds: () =>
      new Map([...watches.stalenessMs()].map(([kind, ms]) => [kind, ms / 1000])),
    clusterHealth: () => clusterHealth(...health()),
    processHealth: () => processHealth(parts),
    isLeader: () => election.isLeader(),
  };
}

async function presentReports(
  { watches: { world }, controllers: { workloads, questions } }: ViewedParts,
  { kind, namespace, names }: Parameters<Views['why']>[0],
) {
  const keys = names.flatMap((name) => {
    if (kind !== 'Pod') return jobKeyOf(kind, namespace, name);
    const pod = world.pods.get({ namespace, name });
    return pod ? podSetKeysOf(pod) : [];
  });
  const known = [...new Set(keys)].flatMap((key) => workloads.get(key) ?? []);
  const reports = await Promise.all(known.map((workload) => questions.ask(workload)));
  return reports.every((report) => report !== undefined) ? reports : undefined;
}

function processHealth(parts: ViewedParts): ProcessHealth {
  const { watches, election, quarantine, queues, hub } = parts;
  const byKind = Map.groupBy(watches.unreadable(), ({ raw }) => raw.kind ?? '');
  const sinceLossMs = parts.journal?.sinceLossMs();
  return {
    leaderChanges: election.epoch(),
    quarantineSeconds: quarantine.leftMs() / 1000,
    connectedFrameworks:
      hub()
        ?.frameworks()
        .filter((framework) => framework.connected).length ?? 0,
    journalBehindSeconds: parts.journal && parts.journal.behindMs() / 1000,
    journalLostSecondsAgo: sinceLossMs && sinceLossMs / 1000,
    drifts: parts.controllers.audit.found,
    unreadable: new Map([...byKind].map(([kind, { length }]) => [kind, length])),
    queues: queues.stats().map(({ controller, ready, failing, oldestReadyMs }) => ({
      controller,
      ready,
      failing,
      oldestSeconds: oldestReadyMs / 1000,
    })),
  };
}
