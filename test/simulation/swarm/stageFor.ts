import { createSeededRng } from '../../../common/model/seededRng.ts';
import { NAMESPACES, PRIORITY_CLASSES } from '../../../common/schema/kubeKinds.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { allowErrors } from '../../support/failures/judgedLog.ts';
import type { LogEntry } from '../../support/failures/judgeLogEntry.ts';
import type { NetworkConditions } from '../../support/fakeApi/conditions.ts';
import type { WriteFault } from '../../support/fakeApi/directTransport.ts';
import type { ConfigChanges } from '../../support/testOperator.ts';
import { jobNameOf } from '../guests/guestJobs.ts';
import { NAMESPACE } from '../jobs.ts';
import { DEFAULT_POLICY, type Policy } from '../model/observed/scene.ts';
import { NETWORK_CONFIG } from '../realOperator.ts';
import type { StoryOptions } from '../stage.ts';
import { Stage } from '../stage.ts';
import { GANG_KINDS } from '../training/story/gangKinds.ts';
import { OWNER_KINDS, RACK } from '../training/story/gangPlan.ts';
import type { Action, Story } from './story.ts';

/** Writes fail, and the network is rough, for this long after each event. */
const FAILURES_MS = 20_000;
const WRITE_FAULTS: readonly WriteFault[] = ['refused', 'lost', 'unanswered', 'unanswered'];
/** Renewals cost time, and only a story with kills needs a short lease. */
const LONG_LEASE = { ...leaseOf(600_000), retryPeriodMs: 100_000 };
const PLACEHOLDERS = { priorityClass: 'placeholder', image: 'pause', maxPods: 10 };

export const configFor = ({
  reclaim,
  afterSeconds,
  minRunSeconds,
  halfLifeSeconds,
}: Policy): ConfigChanges => ({
  sharing: {
    reclaim,
    afterMs: afterSeconds * 1000,
    minRunMs: minRunSeconds * 1000,
    ...(halfLifeSeconds && { halfLifeMs: halfLifeSeconds * 1000 }),
  },
});

const mayKill = (action: Action): boolean =>
  action.kind === 'when'
    ? mayKill(action.event)
    : ['killOperator', 'freshLeader', 'night', 'pipeline'].includes(action.kind);

/** Roughness goes from 0, a network that only lags, to 1, a very unreliable one. */
// biome-ignore format: a table
const conditionsOf = (rough: number, lagMs: number): NetworkConditions => ({
  calls: { requestLost: 0.01 * rough, replyLost: 0.02 * rough, slow: 0.01 * rough, tooManyRequests: 0.01 * rough, unavailable: 0.01 * rough },
  watches: { reset: 0.3 * rough, closed: 0.2 * rough, expired: 0.15 * rough, silent: 0.08 * rough, maxEventDelayMs: Math.max(lagMs, Math.round(4000 * rough)) },
  maxReplicaLag: Math.round(30 * rough),
});

function networkOf(
  { lagMs = 0, roughness = 0, hasStandby, actions }: Story,
  isCalm: () => boolean,
): StoryOptions['network'] {
  const canFail =
    roughness > 0 || hasStandby === true || actions.some(({ kind }) => kind === 'fault');
  if (!canFail && lagMs === 0) return undefined;
  const [calm, rough] = [conditionsOf(0, lagMs), conditionsOf(roughness, lagMs)];
  const delayMs = rough.watches.maxEventDelayMs + 100;
  return { canFail, delayMs, conditions: () => (isCalm() ? calm : rough) };
}

/** The audit reports a Pod that the cache has missed for 10 s. Wrong sums are never expected. */
const isCausedByWatch = ({ message, fields }: LogEntry, { replicas }: Stage): boolean =>
  message.startsWith('LedgerDrift') &&
  ('pod' in fields || 'unlisted' in fields) &&
  replicas.some(({ network }) => !network?.hasDelivered('pods', 10_000));

/** Builds the cluster, the network and the operator that the story's settings describe. */
export function stageFor(story: Story, options: StoryOptions, editedMs: () => number): Stage {
  const {
    policy = DEFAULT_POLICY,
    failureRate = 0,
    strays = [],
    hasStandby,
    hasSkew,
    actions,
  } = story;
  const isCalm = (): boolean => stage.facts.nowMs > editedMs() + FAILURES_MS;
  const network = networkOf(story, isCalm);
  const stage = new Stage(
    { ...options, hasGuests: true, hasStandby, hasSkew, ...(network && { network }) },
    {
      ...configFor(policy),
      ...(!actions.some(mayKill) && LONG_LEASE),
      ...(network?.canFail && { ...NETWORK_CONFIG, ...leaseOf(15_000) }),
      ...(story.delaysStatuses && { fewChangingJobs: -100 }),
      frameworks: { defaultNamespace: NAMESPACE },
      move: story.moves,
      ...(story.hasPlaceholders && { placeholders: PLACEHOLDERS }),
      gangsOf: actions.some(({ kind }) => kind === 'gang') ? OWNER_KINDS : [],
      topologyLevels: story.hasLevels ? [RACK] : [],
    },
  );
  if (network?.canFail)
    allowErrors(stage.clock, 'leadership lost', (entry) => isCausedByWatch(entry, stage));
  if (story.namesTier)
    stage.api.create(NAMESPACES, {
      metadata: { name: NAMESPACE, labels: { 'mezzo.dev/tier': 'preemptible' } },
    });
  if (story.hasPlaceholders)
    stage.api.create(PRIORITY_CLASSES, { metadata: { name: PLACEHOLDERS.priorityClass } });
  stage.api.clearsNominations = !story.keepsNominations;
  for (const { ref } of Object.values(GANG_KINDS)) stage.api.register({ ref });
  if (stage.guests !== undefined)
    stage.guests.scheduler.ignoresNomination = (pod) => strays.includes(jobNameOf(pod) ?? '');
  const rng = createSeededRng(`${options.seed}/faults`);
  stage.faultOf = (what) => {
    // The lease is spared, so that leaders change only when the story says so.
    const isSpared = isCalm() || what.includes(' leases ');
    if (isSpared || rng.next() >= failureRate) return undefined;
    const fault = WRITE_FAULTS[rng.int(WRITE_FAULTS.length)];
    stage.history.record('==>', `write is ${fault}: ${what}`);
    return fault;
  };
  return stage;
}
