import type { Reason } from '../../../../../common/model/reason.ts';
import {
  MAX_PARAMETERS,
  requiredParameters,
  undeclaredValues,
} from '../../../../../common/model/runParameters.ts';
import type { CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';

type Spec = CronJobObject['spec'];

/** Variables that Mezzo sets in every task. A parameter of such a name would have no effect. */
const RESERVED: ReadonlySet<string> = new Set(['MEZZO_INSTANCE', 'MEZZO_JOB']);
const MAX_NAMED = 3;

/**
 * Returns why `spec.parameters` lets no run start.
 * Input: `parents` has the spec of each CronJob in `spec.after`, or undefined if it does not exist.
 */
export function parameterFault(
  spec: Spec,
  parents: readonly (Spec | undefined)[],
): { readonly reason: Reason; readonly message: string } | undefined {
  const invalid = invalidDeclaration(spec);
  if (invalid !== undefined) return { reason: 'InvalidParameter', message: invalid };
  // A missing parent is reported as such, and may bring the parameter when it is applied.
  if (spec.onDemand === true || parents.includes(undefined)) return undefined;
  const inherited = parents.flatMap((parent) => parent?.parameters ?? []).map(({ name }) => name);
  const missing = requiredParameters(spec).filter((name) => !inherited.includes(name));
  if (missing.length === 0) return undefined;
  const more = missing.length > MAX_NAMED ? ` and ${missing.length - MAX_NAMED} more` : '';
  const names = `${missing.length === 1 ? 'parameter' : 'parameters'} ${missing.slice(0, MAX_NAMED).join(', ')}${more}`;
  const alternative =
    spec.schedule === undefined
      ? 'declare the same name in a CronJob of spec.after'
      : 'replace spec.schedule with onDemand: true';
  return {
    reason: 'MissingParameter',
    message: `runs have no value for ${names}; set a default in spec.parameters, or ${alternative}`,
  };
}

function invalidDeclaration(spec: Spec): string | undefined {
  const { parameters = [], jobTemplate } = spec;
  const reserved = parameters.find(({ name }) => RESERVED.has(name));
  if (reserved !== undefined)
    return `parameter ${reserved.name} is a variable that Mezzo sets; rename it in spec.parameters`;
  const count = parameters.length + undeclaredValues(spec, jobTemplate.spec.parameters).length;
  return count > MAX_PARAMETERS
    ? `a run would have ${count} parameters, and may have ${MAX_PARAMETERS}; remove some from spec.parameters or spec.jobTemplate.spec.parameters`
    : undefined;
}
