import { type DeclaredParameter, declaredParameters } from '../../../common/model/runParameters.ts';
import { decideManualRun, describeOverlap } from '../../../common/schema/cronRun.ts';
import type { CronJobObject } from '../../../common/schema/mezzoKinds.ts';
import type { Action, Field } from './plan.ts';
import { created, MESSAGE, NONCE, rightTo } from './writes.ts';

/** The prefix keeps a parameter named `message` apart from the reason of the change. */
const fieldName = (parameter: string): string => `parameter.${parameter}`;

const parameterField = ({ name, description, default: value }: DeclaredParameter): Field => ({
  name: fieldName(name),
  label: value === undefined ? `${name} (required)` : name,
  value: value ?? '',
  hint: description,
  ...(value?.includes('\n') === true ? { kind: 'lines' } : {}),
});

/** Action that starts a run with the values of its form, like `mezzo job run`. */
export function runAction(job: CronJobObject): Action {
  const { name: cron, namespace } = job.metadata;
  const parameters = declaredParameters(job.spec);
  const { status, reason, message } =
    job.status?.conditions?.find(({ type }) => type === 'Ready') ?? {};
  // A manual run needs no schedule.
  const isFaulty = status === 'False' && reason !== 'NeverFires';
  return {
    name: 'run',
    title: 'Run now',
    right: rightTo('create', { kind: 'AdhocJob', namespace }),
    fields: parameters.map(parameterField),
    takesMessage: true,
    decide: (values) => {
      const given = parameters.flatMap(({ name, default: fallback }) => {
        const value = values[fieldName(name)] ?? fallback ?? '';
        return value === '' && fallback === undefined ? [] : [{ name, value }];
      });
      const overlap = describeOverlap(job);
      // The user insists by typing the name of the CronJob.
      const insists = overlap !== undefined;
      const run = decideManualRun(job, given, { random: Number(values[NONCE]), insists });
      if (!run.ok) return run.refusal;
      const { name } = run.value.metadata;
      return {
        summary: `One run of ${cron} is created.`,
        changes: [],
        warnings: [
          ...(isFaulty ? [`the run may not start: ${message}`] : []),
          ...(insists ? [`${overlap}; both would run at the same time`] : []),
        ],
        ...(insists && { typed: cron }),
        ...created({ kind: 'AdhocJob', namespace, name }, run.value, values[MESSAGE]),
        done: `${name} has been created`,
      };
    },
  };
}
