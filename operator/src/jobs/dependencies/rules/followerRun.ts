import type { Dependency } from '../../../../../common/model/dependencies/linkedJob.ts';
import { PARAMETER_FAULT } from '../../../../../common/model/dependencies/repair.ts';
import { roundAnnotations, runNameIn } from '../../../../../common/model/dependencies/round.ts';
import { MAX_PARAMETERS, runParameters } from '../../../../../common/model/runParameters.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { SKIP_CAUSE, SKIP_CODE } from './attempts.ts';
import type { DueRun } from './follower.ts';
import { firstFew } from './gate.ts';
import { inheritedValues } from './owedRuns.ts';

type Parameters = NonNullable<AdhocJobObject['spec']['parameters']>;

/**
 * Builds the run of a follower from `plain`, a run of its template. The run names the runs of its
 * parents in `spec.after`, and takes their values of the parameters that it declares.
 */
export function followerRun(
  { cron, plain }: { readonly cron: CronJobObject; readonly plain: AdhocJobObject },
  due: DueRun,
): AdhocJobObject {
  const { round, skip } = due;
  const used = parentEntries(due);
  const others = (plain.spec.after ?? []).filter(
    ({ job }) => !used.some((entry) => entry.job === job),
  );
  const parameters = runParameters(cron.spec, inheritedValues(cron, due));
  const fault = parameterFault(cron, parameters);
  const cause = skip?.text ?? fault;
  return {
    ...plain,
    metadata: {
      ...plain.metadata,
      name: runNameIn(round, cron.metadata.name),
      annotations: {
        ...roundAnnotations(round),
        ...(fault === undefined ? {} : { [PARAMETER_FAULT]: fault }),
        ...(cause === undefined ? {} : { [SKIP_CAUSE]: cause, [SKIP_CODE]: skip?.code ?? 'Other' }),
      },
    },
    spec: {
      ...plain.spec,
      after: [...used, ...others],
      ...(parameters.length === 0 ? {} : { parameters: parameters.slice(0, MAX_PARAMETERS) }),
    },
  };
}

function parentEntries({ round, parents, others = [], skip }: DueRun): readonly Dependency[] {
  // A clean-up also names a run that was deleted, because it follows the runs before that one.
  const reached = parents
    .filter(
      ({ presence, isFollower }) => presence !== 'missed' || (skip === undefined && isFollower),
    )
    .map(({ entry: { job, until } }) => ({ job: runNameIn(round, job), until }));
  // The run itself waits for these, so their entries keep the timeout.
  const named = others
    .filter((other) => other.kind === 'named')
    .map(({ entry, run }) => ({ ...entry, job: run }));
  return [...reached, ...named].map((entry) => ({
    ...entry,
    kind: 'AdhocJob',
    until: entry.until ?? 'Succeeded',
  }));
}

function parameterFault(
  { metadata, spec }: CronJobObject,
  parameters: Parameters,
): string | undefined {
  if (parameters.length > MAX_PARAMETERS)
    return `${metadata.name} has more than ${MAX_PARAMETERS} parameters`;
  const missing = (spec.parameters ?? [])
    .map(({ name }) => name)
    .filter((name) => !parameters.some((given) => given.name === name));
  if (missing.length === 0) return undefined;
  return `no parent of ${metadata.name} has a value for ${firstFew(missing)}; add a default in spec.parameters`;
}
