import { PARAMETER_FAULT } from '../../../../../common/model/dependencies/repair.ts';
import { roundAnnotations, runNameIn } from '../../../../../common/model/dependencies/round.ts';
import { MAX_PARAMETERS, runParameters } from '../../../../../common/model/runParameters.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { DueRun } from './follower.ts';
import { firstFew, SKIP_CAUSE } from './gate.ts';

type Parameters = NonNullable<AdhocJobObject['spec']['parameters']>;

/**
 * Builds the run of a follower from `plain`, a run of its template. The run names the runs of its
 * parents in `spec.after`, and takes their values of the parameters that it declares.
 */
export function followerRun(
  { cron, plain }: { readonly cron: CronJobObject; readonly plain: AdhocJobObject },
  { round, parents, skip }: DueRun,
): AdhocJobObject {
  const used = parents
    .filter(({ presence }) => presence !== 'missed')
    .map(({ entry: { job, until = 'Succeeded' } }) => ({
      job: runNameIn(round, job),
      kind: 'AdhocJob' as const,
      until,
    }));
  const others = (plain.spec.after ?? []).filter(
    ({ job }) => !used.some((entry) => entry.job === job),
  );
  const parameters = runParameters(
    cron.spec,
    parents.flatMap(({ run }) => run?.spec.parameters ?? []),
  );
  const fault = parameterFault(cron, parameters);
  const cause = skip ?? fault;
  return {
    ...plain,
    metadata: {
      ...plain.metadata,
      name: runNameIn(round, cron.metadata.name),
      annotations: {
        ...roundAnnotations(round),
        ...(fault === undefined ? {} : { [PARAMETER_FAULT]: fault }),
        ...(cause === undefined ? {} : { [SKIP_CAUSE]: cause }),
      },
    },
    spec: {
      ...plain.spec,
      after: [...used, ...others],
      ...(parameters.length === 0 ? {} : { parameters: parameters.slice(0, MAX_PARAMETERS) }),
    },
  };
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
