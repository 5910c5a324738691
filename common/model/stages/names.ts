/**
 * Every namespace that Mezzo creates has this prefix. Otherwise a user could take a name to which
 * bindings or policies already grant something.
 */
export const STAGE_PREFIX = 'stage-';

/** The label of a namespace that Mezzo has created for a Stage. */
export const STAGE_LABEL = 'mezzo.dev/stage';

/** The ConfigMap with the parameters of a stage. The chart's RBAC rules name it. */
export const PARAMETERS_NAME = 'mezzo-stage';

/** The entry of a Role's `spec.namespaces` that stands for all namespaces with the prefix. */
export const ALL_STAGES = `${STAGE_PREFIX}*`;

/** Returns `stage-ann` for both `ann` and `stage-ann`. */
export const withStagePrefix = (name: string): string =>
  name.startsWith(STAGE_PREFIX) ? name : STAGE_PREFIX + name;

/** Whether a Role with these `spec.namespaces` may be used from the namespace. */
export const allowsNamespace = (allowed: readonly string[], namespace: string): boolean =>
  allowed.length === 0 ||
  allowed.includes(namespace) ||
  (namespace.startsWith(STAGE_PREFIX) && allowed.includes(ALL_STAGES));
