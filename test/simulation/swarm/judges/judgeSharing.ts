import { type Finding } from '../../model/finding.ts';
import { DEFAULT_POLICY, hasUnknownDemand, ROOT, type Scene } from '../../model/observed/scene.ts';
import { COVERS, entitlements, used } from '../../model/shares/entitlements.ts';
import { isChange } from '../events.ts';
import { Run } from '../run.ts';
import type { Judge } from './judge.ts';
import { type Judges, Referee } from './referee.ts';

/** The cluster is at rest after this time without a change. */
const QUIET_MS = 4000;
/** A rest waits this long for an accumulating workload to start. */
const FOLLOW_MS = 70_000;

/** The reference computes entitlements from the real demand, which Mezzo may not know. */
const restsOnUnknownDemand = (scene: Scene, { oracle, kind }: Finding): boolean =>
  oracle === 'reclaim' &&
  /entitled|the taker ends/.test(kind) &&
  scene.jobs.some((job) => hasUnknownDemand(scene, job));

/** Presents a run to the oracles of sharing, or to `judges`. `describe` explains the last scene. */
export function judgeSharing(run: Run, judges?: Judges, describe = describeScene): Judge {
  const { stage, story } = run;
  const referee = new Referee(stage.api, story.policy ?? DEFAULT_POLICY, judges);
  referee.onDecision = ({ framework }) =>
    stage.facts.cases.note("taker's demand", framework?.sendsNoRequest ? 'no REQUEST' : undefined);
  let [isBusy, ticks] = [true, 0];
  return {
    onEvent(event) {
      if (isChange(event)) referee.noteEdits([event]);
    },
    onTick(hasLeader) {
      ticks += 1;
      if (!hasLeader) referee.noteOutage();
      else if (ticks % 2 === 0) isBusy = referee.judgeState();
      if (referee.findings.length > 0 && stage.history.keepsLines)
        for (const line of describe(referee.scene)) stage.history.note('at the end', line);
      for (const finding of referee.findings.splice(0))
        if (restsOnUnknownDemand(referee.scene, finding))
          stage.facts.cases.note('entitlements', 'a framework without REQUEST waits');
        else run.findings.push(finding);
    },
    isAtRest: (quietMs) =>
      !isBusy &&
      quietMs >= QUIET_MS &&
      (stage.facts.nowMs - run.editedMs > FOLLOW_MS ||
        referee.scene.jobs.every(({ places }) => places.length === 0)),
    // The minimum run times pass, so that a wrong reclaim has time to happen.
    onEnd: () => run.rest(2 * QUIET_MS),
  };
}

function describeScene(scene: Scene): readonly string[] {
  const { ofBranch, ofTasks } = entitlements(scene);
  const ofOwnJobs = (path: string): string =>
    COVERS.map((cover) => `${cover} ${ofTasks(cover, path).cpus ?? 0}m`).join(', ');
  return [...scene.roles.keys()]
    .filter((path) => path !== ROOT)
    .map(
      (path) =>
        `role ${path} uses ${used(scene, path).cpus}m, is entitled to ${ofBranch('entitled', path).cpus ?? 0}m; its own jobs: ${ofOwnJobs(path)}`,
    );
}
