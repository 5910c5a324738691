import { SANDBOX_VARIABLE, type WantedFile } from '../../../common/model/fetchItem.ts';
import type { ProcessTemplate } from '../../../common/model/processes/plan.ts';
import { Fields } from './fields.ts';
import { compact, type Findings } from './types.ts';
import { shell } from './values.ts';

interface Variable {
  readonly name: string;
  readonly value: string;
}

/** The fields of `spec.template` that imports write. */
interface Template extends ProcessTemplate {
  readonly image: string;
  readonly imagePullPolicy?: string | undefined;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly fetch?: readonly WantedFile[];
  readonly env?: readonly Variable[] | undefined;
  readonly resources?: { readonly [name: string]: string };
  readonly labels?: { readonly [name: string]: string };
  readonly health?: object | undefined;
  readonly volumes?: readonly object[];
  readonly fsGroup?: number | undefined;
}

/** Matches the variables that Mesos agents and frameworks set for each task. */
const MESOS_VARIABLE =
  /^(HOST|MESOS_\w+|mesos_task_id|MARATHON_\w+|CHRONOS_\w+|TASK_(HOST|ID|RACK_ID|REQUEST_ID|DEPLOY_ID)|INSTANCE_NO|AVAILABILITY_ZONE|ESTIMATED_INSTANCE_COUNT|DEPLOY_(CPUS|MEM)|STARTED_BY_USER|USER|LOGNAME)$/;

const SECRET =
  /(PASSWORD|PASSWD|PASSPHRASE|SECRET|TOKEN|CREDENTIALS?|(SECRET|PRIVATE|ACCESS|API)_?KEY)$/i;
const ADDRESS_WITH_PASSWORD = /:\/\/[^/\s:@]*:[^/\s@]+@/;

/**
 * Builds the `template` for a job imported from Mesos, and adds notes about the job's variables.
 * `container` is the job's container in the source file, if the job can have fetched files.
 */
export function mesosTemplate(template: Template, findings: Findings, container?: Fields): object {
  noteLostVariables(template, findings);
  noteSecrets(template, findings);
  notePlaceholders(template, findings);
  const fetches = container !== undefined && (template.fetch ?? []).length > 0;
  return compact(fetches ? withWorkingDirectory(template, container, findings) : template);
}

/**
 * Mesos started a task without an image in its sandbox, and any other in the image's directory.
 * Source: Mesos `docs/container-image.md`, `docs/docker-containerizer.md`.
 */
function withWorkingDirectory(template: Template, container: Fields, findings: Findings): Template {
  if (container.has('image') || container.at('docker').has('image')) {
    if (container.text('type')?.toUpperCase() === 'MESOS')
      findings.note(
        `if the image has no WORKDIR, Mesos started the command in the sandbox: begin it with cd $${SANDBOX_VARIABLE}`,
      );
    return template;
  }
  const { command = [], args = [], health } = template;
  const check = new Fields(health).texts('command');
  return {
    ...template,
    command: inSandbox([...command, ...args]),
    args: undefined,
    health: check.length === 0 ? health : { ...health, command: inSandbox(check) },
  };
}

function inSandbox(words: readonly string[]): readonly string[] {
  if (words.length === 0) return words;
  const enter = `cd "$${SANDBOX_VARIABLE}" || exit;`;
  const [program, flag, line, ...rest] = words;
  return program === '/bin/sh' && flag === '-c' && line !== undefined
    ? [...shell(`${enter} ${line}`), ...rest]
    : [...shell(`${enter} exec "$@"`), 'sh', ...words];
}

function noteLostVariables(
  { command = [], args = [], processes = [], env = [], fetch = [], health }: Template,
  findings: Findings,
): void {
  const lines = processes.flatMap((process) => process.command ?? process.shell ?? []);
  const program = [...command, ...args, ...lines, ...new Fields(health).texts('command')].join(
    '\n',
  );
  const assigned = program.match(/\b\w+(?==)/g) ?? [];
  const known = new Set([...env.map(({ name }) => name), ...assigned]);
  if (fetch.length > 0) known.add(SANDBOX_VARIABLE);
  const lost = namesIn(program).filter((name) => MESOS_VARIABLE.test(name) && !known.has(name));
  if (lost.includes('INSTANCE_NO'))
    findings.note('$INSTANCE_NO counted from 1, and $MEZZO_INSTANCE counts from 0');
  if (lost.length > 0)
    findings.note(
      `its command reads ${dollars(lost)}, which Mezzo does not set: define the values in template.env, or use $MEZZO_JOB and $MEZZO_INSTANCE`,
    );
}

function noteSecrets({ env = [] }: Template, findings: Findings): void {
  const names = env.filter(isSecret).map(({ name }) => name);
  if (names.length > 0)
    findings.note(
      `anyone with read access to the job can see ${names.join(', ')}: use a Secret and valueFrom.secretKeyRef`,
    );
}

/**
 * Adds a note about unfilled placeholders. Some tool replaced them before the file was sent to
 * Mesos. References to other defined variables are skipped, because the program may expand them.
 */
function notePlaceholders({ env = [] }: Template, findings: Findings): void {
  const defined = new Set(env.map(({ name }) => name));
  const isPlaceholder = (name: string, hole: string): boolean =>
    /^[A-Z]/.test(hole) && (hole === name || !defined.has(hole));
  const holes = env
    .filter((variable) => !isSecret(variable))
    .flatMap(({ name, value }) =>
      namesIn(value).flatMap((hole) => (isPlaceholder(name, hole) ? [{ name, hole }] : [])),
    );
  const names = [...new Set(holes.map(({ name }) => name))];
  if (holes.length > 0)
    findings.note(
      `nothing fills in ${dollars(holes.map(({ hole }) => hole))} in ${names.join(', ')}: write the value`,
    );
}

const isSecret = ({ name, value }: Variable): boolean =>
  (SECRET.test(name) && !/^(\$\{?\w+\}?)?$/.test(value)) || ADDRESS_WITH_PASSWORD.test(value);

/** Returns the variables referenced as `$NAME` or `${NAME}` in a string. */
const namesIn = (text: string): readonly string[] =>
  [...text.matchAll(/\$(?:(\w+)|\{(\w+)\})/g)].map(([, plain, braced]) => plain ?? braced ?? '');

const dollars = (names: readonly string[]): string =>
  [...new Set(names)].map((name) => `$${name}`).join(', ');
