import { isCleanUp } from '../../../../../common/model/dependencies/linkedJob.ts';
import {
  ORIGIN,
  type Round,
  RUN_FOR,
  roundAnnotations,
  roundOf,
  runNameIn,
  SCHEDULED_AT,
} from '../../../../../common/model/dependencies/round.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import { MAX_OWED_RUNS } from '../../../../../common/schema/crd/dependencies.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { Neighbours } from './neighbours.ts';

/**
 * A follower finds its rounds through the runs of its parents. `status.owedRuns` keeps the rounds
 * that lead to a clean-up, because a user may delete those runs.
 */
export type OwedRun = NonNullable<NonNullable<CronJobObject['status']>['owedRuns']>[number];

interface RoundRuns {
  readonly round: Round;
  readonly parents: readonly {
    readonly run: AdhocJobObject | undefined;
    readonly owed?: OwedRun | undefined;
  }[];
}

/** Maximum length of the list as JSON, which keeps the CronJob below the size limit of objects. */
const MAX_LENGTH = 250_000;

/** Returns the follower's record of the run of this name. */
export const owedRun = (cron: CronJobObject | undefined, run: string): OwedRun | undefined =>
  cron?.status?.owedRuns?.find(({ name }) => name === run);

/** Returns the rounds that the follower has recorded, and on the way to a clean-up those of its parents. */
export function owedRounds(cron: CronJobObject, jobs: Neighbours): readonly Round[] {
  const parents = leadsToCleanUp(cron, jobs) ? (cron.spec.after ?? []) : [];
  const owed = [cron, ...parents.map(({ job }) => jobs.cron(job))].flatMap(
    (owner) => owner?.status?.owedRuns ?? [],
  );
  return owed.map(({ name, time, origin }) => {
    const annotations =
      origin === undefined ? { [SCHEDULED_AT]: time } : { [ORIGIN]: origin, [RUN_FOR]: time };
    return roundOf({ metadata: { name, annotations } });
  });
}

/** Returns the values of the follower's parameters in its parents' runs. The first parent wins. */
export function inheritedValues(
  cron: CronJobObject,
  { round, parents }: RoundRuns,
): OwedRun['parameters'] {
  const values = [
    ...parents.flatMap(({ run, owed }) => run?.spec.parameters ?? owed?.parameters ?? []),
    ...(owedRun(cron, runNameIn(round, cron.metadata.name))?.parameters ?? []),
  ];
  return (cron.spec.parameters ?? []).flatMap(
    ({ name }) => values.find((value) => value.name === name) ?? [],
  );
}

/** Returns the next `status.owedRuns` of a follower with these open rounds. */
export function decideOwedRuns(
  cron: CronJobObject,
  rounds: readonly RoundRuns[],
  jobs: Neighbours,
): OwedRun[] {
  if (!leadsToCleanUp(cron, jobs)) return [];
  const owed: OwedRun[] = [];
  let length = 0;
  for (const open of rounds.slice(0, MAX_OWED_RUNS)) {
    const origin = roundAnnotations(open.round)[ORIGIN];
    const run = {
      name: runNameIn(open.round, cron.metadata.name),
      time: isoTime(open.round.atMs),
      ...(origin && { origin }),
      parameters: inheritedValues(cron, open),
    };
    length += JSON.stringify(run).length;
    if (length > MAX_LENGTH) break;
    owed.push(run);
  }
  return owed;
}

/** Returns the CronJob and all that follow it, directly or not. */
export function withDescendants(cron: CronJobObject, jobs: Neighbours): readonly CronJobObject[] {
  const descendants = new Set([cron]);
  for (const { metadata } of descendants)
    for (const follower of jobs.followersOf(metadata.name)) descendants.add(follower);
  return [...descendants];
}

/** True for a CronJob that keeps `status.owedRuns`. */
export const leadsToCleanUp = (cron: CronJobObject, jobs: Neighbours): boolean =>
  withDescendants(cron, jobs).some(isCleanUp);
