import { equalJson } from '../../../../../common/model/hash.ts';
import { undeclaredValues } from '../../../../../common/model/runParameters.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';

type RunSpec = AdhocJobObject['spec'];

/** Whether a run has the CronJob's current template, apart from the fields that differ by run. */
export function hasCurrentTemplate(run: RunSpec, cron: CronJobObject['spec']): boolean {
  const isParentRun = (name: string): boolean =>
    cron.after?.some(({ job }) => name.startsWith(`${job}-`)) === true;
  const shared = ({ parameters, after = [], ttlSecondsAfterFinished: _ttl, ...spec }: RunSpec) => ({
    ...spec,
    after: after.filter(({ job }) => !isParentRun(job)),
    parameters: undeclaredValues(cron, parameters),
  });
  return equalJson(shared(run), shared(cron.jobTemplate.spec));
}
