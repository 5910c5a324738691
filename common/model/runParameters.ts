/** The parameters that a CronJob declares, and the values that one of its runs gets. */

export interface ParameterValue {
  readonly name: string;
  readonly value: string;
}

export interface DeclaredParameter {
  readonly name: string;
  readonly description?: string | undefined;
  readonly default?: string | undefined;
}

/** The fields of a CronJob's spec that define the parameters of its runs. */
export interface ParameterSpec {
  readonly parameters?: readonly DeclaredParameter[] | undefined;
  readonly jobTemplate: {
    readonly spec: { readonly parameters?: readonly ParameterValue[] | undefined };
  };
}

/** Maximum number of parameters of an AdhocJob. */
export const MAX_PARAMETERS = 64;
/** Maximum length of a value, in characters. */
export const MAX_PARAMETER_LENGTH = 32_768;

const valueIn = (values: readonly ParameterValue[] | undefined, name: string): string | undefined =>
  values?.find((parameter) => parameter.name === name)?.value;

/** Returns the declared parameters. A value in the job template serves as a default too. */
export const declaredParameters = (spec: ParameterSpec): readonly DeclaredParameter[] =>
  (spec.parameters ?? []).map((declared) => ({
    ...declared,
    default: declared.default ?? valueIn(spec.jobTemplate.spec.parameters, declared.name),
  }));

/** Returns the names of the parameters that have no default. */
export const requiredParameters = (spec: ParameterSpec): readonly string[] =>
  declaredParameters(spec).flatMap((declared) =>
    declared.default === undefined ? [declared.name] : [],
  );

/** Returns the values whose names the CronJob does not declare. */
export const undeclaredValues = (
  { parameters = [] }: ParameterSpec,
  values: readonly ParameterValue[] = [],
): readonly ParameterValue[] =>
  values.filter(({ name }) => !parameters.some((declared) => declared.name === name));

/**
 * Returns `spec.parameters` of a run: the fixed values of the job template, then each declared
 * parameter with its first given value or its default.
 * Guarantees: a given value is used only if the CronJob declares its name.
 */
export const runParameters = (
  spec: ParameterSpec,
  given: readonly ParameterValue[],
): ParameterValue[] => [
  ...undeclaredValues(spec, spec.jobTemplate.spec.parameters),
  ...declaredParameters(spec).flatMap(({ name, default: fallback }) => {
    const value = valueIn(given, name) ?? fallback;
    return value === undefined ? [] : [{ name, value }];
  }),
];

/** Returns one message for each fault of the values that a user gave for a run. */
export function valueFaults(
  spec: ParameterSpec,
  given: readonly ParameterValue[],
): readonly string[] {
  const names = (values: readonly ParameterValue[]) => [...new Set(values.map(({ name }) => name))];
  const checks: readonly (readonly [names: readonly string[], fault: string])[] = [
    [names(undeclaredValues(spec, given)), 'is not declared in spec.parameters'],
    [
      names(given.filter(({ name }, index) => valueIn(given.slice(0, index), name) !== undefined)),
      'is set more than once',
    ],
    [
      names(given.filter(({ value }) => Array.from(value).length > MAX_PARAMETER_LENGTH)),
      `is longer than ${MAX_PARAMETER_LENGTH} characters`,
    ],
    [
      requiredParameters(spec).filter((name) => valueIn(given, name) === undefined),
      'needs a value',
    ],
  ];
  return checks.flatMap(([faulty, fault]) => faulty.map((name) => `parameter ${name} ${fault}`));
}
