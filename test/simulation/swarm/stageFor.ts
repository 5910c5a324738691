import { createSeededRng } from '../../../common/model/seededRng.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import type { WriteFault } from '../../support/fakeApi/directTransport.ts';
import type { ConfigChanges } from '../../support/testOperator.ts';
import { jobNameOf } from '../guests/guestJobs.ts';
import { DEFAULT_POLICY, type Policy } from '../sharing/scene.ts';
import type { StoryOptions } from '../stage.ts';
import { Stage } from '../stage.ts';
import { GANG_KINDS } from '../training/story/gangKinds.ts';
import { OWNER_KINDS, RACK } from '../training/story/gangPlan.ts';
import type { Action, Story } from './story.ts';

/** Writes fail for this long after each event. */
const FAILURES_MS = 20_000;
const WRITE_FAULTS: readonly WriteFault[] = ['refused', 'lost', 'unanswered', 'unanswered'];
/** Renewals cost time, and only a story with kills needs a short lease. */
const LONG_LEASE = { ...leaseOf(600_000), retryPeriodMs: 100_000 };

export const configFor = ({ reclaim, afterSeconds, minRunSeconds }: Policy): ConfigChanges => ({
  sharing: { reclaim, afterMs: afterSeconds * 1000, minRunMs: minRunSeconds * 1000 },
});

const mayKill = (action: Action): boolean =>
  action.kind === 'when'
    ? mayKill(action.event)
    : ['killOperator', 'freshLeader', 'night', 'pipeline'].includes(action.kind);

/** Builds the cluster, the network and the operator that the story's settings describe. */
export function stageFor(story: Story, options: StoryOptions, editedMs: () => number): Stage {
  const { policy = DEFAULT_POLICY, failureRate = 0, strays = [], actions } = story;
  const stage = new Stage(
    { ...options, hasGuests: true, lagMs: story.lagMs },
    {
      ...configFor(policy),
      ...(!actions.some(mayKill) && LONG_LEASE),
      move: story.moves,
      gangsOf: actions.some(({ kind }) => kind === 'gang') ? OWNER_KINDS : [],
      topologyLevels: story.hasLevels ? [RACK] : [],
    },
  );
  for (const { ref } of Object.values(GANG_KINDS)) stage.api.register({ ref });
  if (stage.guests !== undefined)
    stage.guests.scheduler.ignoresNomination = (pod) => strays.includes(jobNameOf(pod) ?? '');
  const rng = createSeededRng(`${options.seed}/faults`);
  stage.faultOf = (what) => {
    // The lease is spared, so that leaders change only when the story says so.
    const isSpared = stage.facts.nowMs > editedMs() + FAILURES_MS || what.includes(' leases ');
    if (isSpared || rng.next() >= failureRate) return undefined;
    const fault = WRITE_FAULTS[rng.int(WRITE_FAULTS.length)];
    stage.history.record('==>', `write is ${fault}: ${what}`);
    return fault;
  };
  return stage;
}
