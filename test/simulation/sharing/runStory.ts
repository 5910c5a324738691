import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import type { ConfigChanges } from '../../support/testOperator.ts';
import { jobNameOf } from '../guests/guestJobs.ts';
import { Stage, type StoryOptions } from '../stage.ts';
import type { Change } from '../untidy/changes.ts';
import type { Finding } from '../untidy/finding.ts';
import { describeCluster } from '../untidy/narrate.ts';
import type { RunResult } from '../world.ts';
import { COVERS, entitlements, used } from './entitlements.ts';
import { type Judges, type Progress, Referee } from './referee.ts';
import { activeTasks, type Policy, quorum, ROOT, type Scene } from './scene.ts';

export interface Step {
  readonly changes: readonly Change[];
  /** If set, the next step follows after this time, and does not wait for rest. */
  readonly seconds?: number;
  /** If set, nodes are cordoned, and a running gang loses members until it is below its minimum. */
  readonly breaksGang?: 'closingItsNode' | 'closingAllNodes';
  /** If true, all nodes are uncordoned. */
  readonly opensNodes?: boolean;
}

export interface Story {
  /** The policy between the top-level roles. */
  readonly policy: Policy;
  readonly steps: readonly Step[];
  /** The operator is killed right after its first write of each of these kinds. */
  readonly kills?: readonly Progress[];
  /** The guests, by the name of their owner, whose nominations kube-scheduler ignores. */
  readonly strays?: readonly string[];
}

/** Another scenario's oracles, and its description of the last scene. */
interface Judging {
  readonly judges?: Judges;
  readonly describe?: (scene: Scene) => readonly string[];
}

const CHECK_EVERY_MS = 2000;
/** The cluster is at rest after this time without a change. */
const QUIET_MS = 4000;
/** A step waits this long for a gatherer to start. */
const FOLLOW_MS = 70_000;
const MAX_STEP_MS = 400_000;
/** Renewals cost time, and only a story with kills needs a short lease. */
export const LONG_LEASE = { ...leaseOf(600_000), retryPeriodMs: 100_000 };

export const configFor = ({ reclaim, afterSeconds, minRunSeconds }: Policy): ConfigChanges => ({
  sharing: { reclaim, afterMs: afterSeconds * 1000, minRunMs: minRunSeconds * 1000 },
});

/** Runs a story with the real operator, and stops at the first finding. */
export async function runStory(
  story: Story,
  options: StoryOptions,
  { judges, describe = describeScene }: Judging = {},
): Promise<RunResult> {
  const kills = new Set(story.kills);
  const stage = new Stage(options, {
    ...configFor(story.policy),
    ...(kills.size === 0 && LONG_LEASE),
  });
  if (stage.guests !== undefined)
    stage.guests.scheduler.ignoresNomination = (pod) =>
      story.strays?.includes(jobNameOf(pod) ?? '') === true;
  const referee = new Referee(stage.api, story.policy, judges);
  referee.onProgress = (progress) => {
    if (stage.operator === undefined || !kills.delete(progress)) return;
    stage.history.record('==>', `kill point ${progress}`);
    stage.killOperator();
  };
  stage.history.record('==>', `top level ${JSON.stringify(story.policy)}`);
  for (const step of story.steps) {
    const changes = [
      ...step.changes,
      ...(step.breaksGang ? breakGang(referee.scene, step.breaksGang) : []),
      ...(step.opensNodes ? openNodes(referee.scene) : []),
    ];
    stage.apply(changes);
    referee.noteEdits(changes);
    await play(stage, referee, step);
    if (referee.findings.length > 0) break;
  }
  if (stage.history.keepsLines)
    for (const line of describe(referee.scene)) stage.history.note('at the end', line);
  return stage.close(referee.findings);
}

async function play(stage: Stage, referee: Referee, { seconds }: Step): Promise<void> {
  const { clock } = stage;
  const startMs = clock.monotonicMs();
  while (referee.findings.length === 0) {
    await clock.advance(CHECK_EVERY_MS);
    const elapsedMs = clock.monotonicMs() - startMs;
    if (elapsedMs > MAX_STEP_MS) referee.findings.push(RESTLESS);
    if (stage.operator?.isLeader() !== true) {
      referee.noteOutage();
      stage.changedMs = clock.monotonicMs();
      continue;
    }
    const isBusy = [referee.judgeState(), stage.isWaiting()].includes(true);
    if (seconds !== undefined) {
      if (elapsedMs >= seconds * 1000) return;
    } else if (!isBusy && clock.monotonicMs() - stage.changedMs >= QUIET_MS) {
      if (elapsedMs > FOLLOW_MS || referee.scene.jobs.every(({ places }) => places.length === 0))
        return;
    }
  }
}

const RESTLESS: Finding = {
  oracle: 'loops',
  kind: 'the cluster never comes to rest',
  message: `Pods or holds still change ${MAX_STEP_MS / 1000} s after the last step`,
};

function breakGang(scene: Scene, how: Step['breaksGang']): readonly Change[] {
  const gang = scene.jobs.find((job) => job.gang && activeTasks(scene, job).length >= quorum(job));
  const lost = gang === undefined ? [] : activeTasks(scene, gang).slice(quorum(gang) - 1);
  const closed = scene.agents.filter(({ name }) =>
    lost.some(({ node }) => how === 'closingAllNodes' || node === name),
  );
  return [
    ...closed.map(
      ({ name }): Change => ({ kind: 'edit', of: 'node', name, spec: { unschedulable: true } }),
    ),
    ...lost.map(({ name }): Change => ({ kind: 'delete', of: 'pod', name })),
  ];
}

const openNodes = ({ agents }: Scene): readonly Change[] =>
  agents
    .filter(({ isCordoned }) => isCordoned)
    .map(({ name }) => ({ kind: 'edit', of: 'node', name, spec: { unschedulable: false } }));

function describeScene(scene: Scene): readonly string[] {
  const { ofBranch, ofTasks } = entitlements(scene);
  const ofOwnJobs = (path: string): string =>
    COVERS.map((cover) => `${cover} ${ofTasks(cover, path).cpus ?? 0}m`).join(', ');
  const roles = [...scene.roles.keys()]
    .filter((path) => path !== ROOT)
    .map(
      (path) =>
        `role ${path} uses ${used(scene, path).cpus}m, is entitled to ${ofBranch('entitled', path).cpus ?? 0}m; its own jobs: ${ofOwnJobs(path)}`,
    );
  return [...describeCluster(scene), ...roles];
}
