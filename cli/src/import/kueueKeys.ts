import {
  isKueueKey,
  KUEUE_LABEL,
  KUEUE_MIN_PARALLELISM,
  KUEUE_SETTING,
  positiveNumber,
  QUEUE_LABEL,
} from '../../../common/model/queues.ts';
import { isObject, type Raw } from './fields.ts';
import type { Findings } from './types.ts';

const GANG = 'set spec.gang if the instances must start together';

/** What replaces a key in a job of Mezzo. */
const ADVICE: { readonly [key: string]: string } = {
  [QUEUE_LABEL]: "name the queue's role with --role",
  [KUEUE_LABEL.priorityClass]: 'set spec.priority to the value of that class',
  [KUEUE_LABEL.maxRunSeconds]: 'only a batch job has a limit on run time, in spec.maxRunSeconds',
  [KUEUE_MIN_PARALLELISM]: GANG,
  [KUEUE_SETTING.group]: GANG,
  [KUEUE_SETTING.groupSize]: GANG,
  [KUEUE_SETTING.requiredTopology]: 'set spec.gang.topologyKey',
};

/** The fields that lead from a workload to its Job and its Pods, and to their labels and annotations. */
const INNER: readonly string[] = ['spec', 'jobTemplate', 'template', 'metadata'];
const MARKS: readonly string[] = ['labels', 'annotations'];

/**
 * Takes Kueue's labels and annotations out of a workload, because Mezzo reads none of them on its
 * own jobs. Returns the limit on the run time of its Job, and notes every other key as left out.
 */
export function takeKueueKeys(
  workload: Raw,
  findings: Findings,
): { readonly rest: Raw; readonly maxRunSeconds: number | undefined } {
  const ofJob = { Job: '.metadata.labels', CronJob: '.spec.jobTemplate.metadata.labels' };
  const limitPath = ofJob[workload['kind'] as keyof typeof ofJob];
  let maxRunSeconds: number | undefined;
  const keeps = (path: string, [key, value]: readonly [string, unknown]): boolean => {
    if (!isKueueKey(key)) return true;
    const isLimit = key === KUEUE_LABEL.maxRunSeconds && path === limitPath;
    const seconds = isLimit ? positiveNumber(String(value)) : undefined;
    if (seconds !== undefined) maxRunSeconds = seconds;
    else
      findings.note(`${key} is left out: ${ADVICE[key] ?? 'a job of Mezzo has no such setting'}`);
    return false;
  };
  const without = (part: Raw, path: string): Raw =>
    Object.fromEntries(
      Object.entries(part).map(([name, value]) => {
        const at = `${path}.${name}`;
        if (!isObject(value)) return [name, value];
        if (MARKS.includes(name))
          return [name, Object.fromEntries(Object.entries(value).filter((key) => keeps(at, key)))];
        return [name, INNER.includes(name) ? without(value, at) : value];
      }),
    );
  const rest = without(workload, '');
  return { rest, maxRunSeconds };
}
