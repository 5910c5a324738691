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
  'ask for 0 CPU, and may ask for 0 memory: remove min and maxLimitRequestRatio from the LimitRange';

/**
 * Matches the error for a container that mounts an undeclared volume. Source: Kubernetes
 * `pkg/apis/core/validation`.
 */
const NO_VOLUME = /volumeMounts\[\d+\]\.name: Not found: "(?<volume>[^"]+)"/;

/** Source: Kubernetes `apiserver/pkg/admission/plugin/resourcequota/controller.go`. */
const QUOTA = /(?<verdict>exceeded|failed) quota: (?<name>[^\s,:]+)[,:] (?<why>.*)$/;

/** Matches the request, the HTTP status and the Pod's name, which precede the server's reason. */
const REQUEST =
  /^(?:POST|PATCH) \S+: \d{3} (?:(?:Forbidden|Invalid|BadRequest|NotFound|InternalError) )?(?:[Pp]ods? "[^"]*" is \w+: )?/;

/** Remedies for other refusals. The first match applies. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [/violates PodSecurity/, 'change the template, or the Pod Security level of the namespace'],
  [/serviceaccount "[^"]*" not found/, 'create the ServiceAccount, or correct the template'],
  [/Pod "[^"]*" is invalid: /, 'correct the template'],
];

/** Explains why the API server refused a job's Pod, and includes the remedy if one is known. */
export function podRefusal(message: string, tier?: Tier): string {
  const volume = NO_VOLUME.exec(message)?.groups?.['volume'];
  if (volume !== undefined)
    return `containers mount volume ${volume}, which is missing from spec.podTemplate.spec.volumes; add it there, or remove its volumeMounts`;
  const why = LIMITS.exec(message)?.groups?.['why'];
  if (why === undefined) return quotaRefusal(message) ?? otherRefusal(message);
  return tier === 'revocable' && why.includes('request is 0')
    ? limitsText(why, `revocable tasks ${ASKS_NOTHING}, or run the job in another namespace`)
    : limitsText(why, OTHER_AMOUNTS);
}

function quotaRefusal(message: string): string | undefined {
  const { verdict, name, why } = QUOTA.exec(message)?.groups ?? {};
  if (name === undefined) return undefined;
  const remedy =
    verdict === 'exceeded'
      ? 'raise the ResourceQuota, or use less of it'
      : 'add these amounts to the template, or give them defaults in a LimitRange';
  return `ResourceQuota ${name} of the namespace refuses the Pod: ${why}; ${remedy}`;
}

function otherRefusal(message: string): string {
  const text = missingRight(message).replace(REQUEST, 'the API server refuses the Pod: ');
  const remedy = REMEDIES.find(([pattern]) => pattern.test(message))?.[1];
  return remedy === undefined ? text : `${text}; ${remedy}`;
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
