import type { Tier } from '../../../common/model/job.ts';
import { missingRight } from '../runtime/missingRight.ts';

/**
 * Matches LimitRange rejection messages, which mention neither the LimitRange's name nor its kind.
 * Source: Kubernetes `plugin/pkg/admission/limitranger`.
 */
const LIMITS =
  / is forbidden: (?<why>.*(?:m(?:in|ax)imum \S+ usage|max limit to request ratio) per (?:Container|Pod) is .*)$/;

const OTHER_AMOUNTS = 'ask for other amounts, or change the LimitRange';
const ASKS_NOTHING =
  'ask for 0 CPU and 0 memory: remove min and maxLimitRequestRatio from the LimitRange';

/**
 * Matches the error for a container that mounts an undeclared volume. Source: Kubernetes
 * `pkg/apis/core/validation`.
 */
const NO_VOLUME = /volumeMounts\[\d+\]\.name: Not found: "(?<volume>[^"]+)"/;

/** Explains why the API server refused a job's Pod, and includes the remedy if one is known. */
export function podRefusal(message: string, tier?: Tier): string {
  const volume = NO_VOLUME.exec(message)?.groups?.['volume'];
  if (volume !== undefined)
    return `containers mount volume ${volume}, which is missing from spec.podTemplate.spec.volumes; add it there, or remove its volumeMounts`;
  const why = LIMITS.exec(message)?.groups?.['why'];
  if (why === undefined) return missingRight(message);
  return tier === 'revocable'
    ? limitsText(why, `revocable tasks ${ASKS_NOTHING}, or run the job in another namespace`)
    : limitsText(why, OTHER_AMOUNTS);
}

/**
 * Explains why a LimitRange rejected a task of an external framework; undefined for any other
 * rejection.
 */
export function limitRangeFault(message: string): string | undefined {
  const why = LIMITS.exec(message)?.groups?.['why'];
  if (why === undefined) return undefined;
  return why.includes('request is 0')
    ? limitsText(why, `revocable tasks, and the containers that fetch task URIs, ${ASKS_NOTHING}`)
    : limitsText(why, OTHER_AMOUNTS);
}

const limitsText = (why: string, remedy: string): string =>
  `a LimitRange of the namespace refuses the Pod: ${why}; ${remedy}`;
