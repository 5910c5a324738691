import { SANDBOX } from '../../../../../common/model/fetchItem.ts';
import { ok, refuse } from '../../../../../common/model/result.ts';
import type { EnvVar } from '../../../../../common/schema/kubeObjects.ts';
import type { EnvironmentVariable, Secret } from '../../../../../common/schema/mesos/command.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { literal } from '../../../tasks/literal.ts';
import { type PodContext, type Translated } from './podContext.ts';

const MAX_ENV = 1_000;
/** Names of environment variables that Kubernetes accepts: printable ASCII without `=`. */
const ENV_NAME = /^[\u0020-\u003c\u003e-\u007e]{1,253}$/;
const SECRET_NAME = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;
const SECRET_KEY = /^[-._a-zA-Z0-9]{1,253}$/;

/**
 * Returns a task's environment: its own variables, followed by the variables that Mesos sets for
 * every task. A task cannot override the Mesos variables. For duplicate names the last value wins,
 * since Kubernetes requires unique names. As in Mesos, no `PORT` variables are set: frameworks set
 * them.
 * Source: Mesos `src/slave/slave.cpp`, `executorEnvironment`; `src/launcher/executor.cpp`.
 */
export function environmentOf(
  info: TaskInfo,
  extra: readonly EnvVar[],
  context: PodContext,
): Translated<readonly EnvVar[]> {
  const listed = info.command?.environment?.variables ?? [];
  if (listed.length > MAX_ENV) return refuse(`command.environment: more than ${MAX_ENV} variables`);
  const variables = new Map<string, EnvVar>();
  for (const [index, listedVariable] of listed.entries()) {
    const variable = variableOf(listedVariable, `command.environment.variables[${index}]`);
    if (!variable.ok) return variable;
    variables.set(variable.value.name, variable.value);
  }
  for (const extraVariable of extra) variables.set(extraVariable.name, extraVariable);
  for (const [name, value] of Object.entries(mesosVariables(info, context)))
    variables.set(name, { name, value: literal(value) });
  return ok([...variables.values()]);
}

function mesosVariables(info: TaskInfo, { place, role }: PodContext): { [name: string]: string } {
  return {
    MESOS_TASK_ID: info.task_id.value,
    MESOS_FRAMEWORK_ID: place.id,
    MESOS_EXECUTOR_ID: info.executor?.executor_id.value ?? info.task_id.value,
    MESOS_SLAVE_ID: info.agent_id.value,
    MESOS_AGENT_ID: info.agent_id.value,
    MESOS_ALLOCATION_ROLE: role,
    MESOS_SANDBOX: SANDBOX,
    MESOS_DIRECTORY: SANDBOX,
  };
}

/** Source of the rules: Mesos `src/common/validation.cpp`, `validateEnvironment`. */
function variableOf(variable: EnvironmentVariable, field: string): Translated<EnvVar> {
  if (!ENV_NAME.test(variable.name))
    return refuse(`${field}.name: is empty, too long or contains a control character`);
  if (variable.type !== 'SECRET') {
    if (variable.secret !== undefined)
      return refuse(`${field}: '${variable.name}' of type VALUE must not have a secret set`);
    if (variable.value === undefined)
      return refuse(`${field}: '${variable.name}' of type VALUE must have a value set`);
    if (variable.value.includes('\u0000'))
      return refuse(`${field}.value: '${variable.name}' must not contain null characters`);
    return ok({ name: variable.name, value: literal(variable.value) });
  }
  if (variable.secret === undefined)
    return refuse(`${field}: '${variable.name}' of type SECRET must have a secret set`);
  if (variable.value !== undefined)
    return refuse(`${field}: '${variable.name}' of type SECRET must not have a value set`);
  const secret = secretKeyOf(variable.secret, `${field}.secret`);
  if (!secret.ok) return secret;
  return ok({ name: variable.name, valueFrom: { secretKeyRef: secret.value } });
}

/** Resolves a Mesos secret to an entry of a Kubernetes Secret in the task's namespace. */
export function secretKeyOf(
  secret: Secret,
  field: string,
): Translated<{ readonly name: string; readonly key: string }> {
  if (secret.type === 'REFERENCE' && secret.value !== undefined)
    return refuse(`${field}.value: must not be set for a secret of type REFERENCE`);
  if (secret.type === 'VALUE' || (secret.value !== undefined && secret.reference === undefined))
    return refuse(
      `${field}.value: would be visible to everyone who can read the Pod; create a Secret in the framework's namespace and refer to it by reference.name and reference.key`,
    );
  if (secret.reference === undefined)
    return refuse(`${field}.reference: must be set for a secret of type REFERENCE`);
  const { name, key } = secret.reference;
  if (!SECRET_NAME.test(name))
    return refuse(`${field}.reference.name: is not the name of a Secret (a DNS subdomain)`);
  if (key === undefined || !SECRET_KEY.test(key))
    return refuse(`${field}.reference.key: must name an entry of the Secret '${name}'`);
  return ok({ name, key });
}
