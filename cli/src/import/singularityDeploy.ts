import { artifactsOf, urisOf } from './fetched.ts';
import type { Fields } from './fields.ts';
import { dockerOptions, noteHostFolders } from './mesosContainer.ts';
import { mesosTemplate } from './mesosTemplate.ts';
import { type Choices, compact, type Findings } from './types.ts';
import {
  checkedPort,
  envOf,
  imageOf,
  labelsOf,
  MAX_PORTS,
  noteUser,
  type Port,
  portsOf,
  portVariables,
  resourcesOf,
  rooted,
  shell,
} from './values.ts';

/** The command of a deploy, and the parameters through which a run adds arguments to it. */
export interface Program {
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly parameters?: readonly object[];
}

export const secondsOf = (millis: number | undefined): number | undefined =>
  millis === undefined ? undefined : Math.max(1, Math.ceil(millis / 1000));

export function templateOf(
  deploy: Fields,
  { image, command, args }: Choices & Program,
  findings: Findings,
): object {
  const container = deploy.at('containerInfo');
  const docker = container.at('docker');
  const resources = deploy.at('resources');
  const executor = deploy.at('executorData');
  const ports = readPorts(docker, resources.number('numPorts') ?? 0, findings);
  noteHostFolders(container.objects('volumes'), findings);
  noteUser(executor.text('user') ?? deploy.text('user'), findings);
  const variables = {
    ...portVariables(ports),
    ...dockerOptions(docker, findings),
    ...deploy.at('env').asTexts(),
  };
  return mesosTemplate(
    {
      image: imageOf(docker.text('image'), image, findings),
      imagePullPolicy: docker.isTrue('forcePullImage') ? 'Always' : undefined,
      command,
      args,
      fetch: [...urisOf(deploy, findings), ...artifactsOf(executor, findings)],
      env: envOf(variables, findings),
      ports,
      resources: resourcesOf({
        cpus: resources.amount('cpus', 'cpus') ?? 1,
        memMb: resources.amount('memoryMb', 'mebibytes') ?? 64,
        diskMb: resources.amount('diskMb', 'mebibytes'),
      }),
      labels: labelsOf(deploy.at('labels').asTexts(), findings),
      health: healthOf(deploy.at('healthcheck'), ports, findings),
      killGraceSeconds: secondsOf(executor.number('sigKillProcessesAfterMillis')),
    },
    findings,
    container,
  );
}

/** Source: Singularity, `SingularityMesosTaskBuilder.prepareCommand`. */
export function programOf(deploy: Fields, isOnDemand: boolean, findings: Findings): Program {
  const executor = deploy.at('executorData');
  const more = executor.texts('extraCmdLineArgs');
  const ofExecutor = executor.text('cmd');
  const line = (deploy.text('command') ?? (ofExecutor && [ofExecutor, ...more].join(' ')))?.trim();
  const words = deploy.texts('arguments');
  const hasShell = deploy.flag('shell') ?? words.length === 0;
  if (line !== undefined && hasShell) {
    if (words.length > 0)
      findings.note('arguments are left out: Mesos ignored them with shell: true');
    // Arguments can be appended only to a single command.
    if (isOnDemand && !/[;&|#()\n]/.test(line)) return withArguments(line, findings);
  }
  if (isOnDemand)
    findings.note(
      'a run cannot add arguments to this command: declare spec.parameters, which the program gets as variables',
    );
  if (line === undefined) return { args: words };
  if (line.endsWith(' -c'))
    findings.note(
      'the command ends in -c: it expected arguments from each run; add them to the command',
    );
  return { command: hasShell ? shell(line) : [line, ...words] };
}

function withArguments(line: string, findings: Findings): Program {
  findings.note('give the arguments of a run with --set ARGS=…');
  return line.endsWith(' -c')
    ? {
        command: shell(`${line} "$ARGS"`),
        parameters: [{ name: 'ARGS', description: 'Command line to run' }],
      }
    : {
        command: shell(`${line} $ARGS`),
        parameters: [{ name: 'ARGS', description: 'Arguments, separated by spaces', default: '' }],
      };
}

/**
 * Reads the container's ports. A FROM_OFFER number is an index into the offer's ports, so the
 * importer assigns a port instead.
 */
function readPorts(docker: Fields, count: number, findings: Findings): readonly Port[] {
  const mappings = docker.objects('portMappings');
  if (mappings.some((mapping) => mapping.peek('hostPort') !== undefined))
    findings.note('host ports: each task has its own IP address');
  return portsOf(
    mappings.length > 0
      ? mappings.map((mapping) => ({
          number:
            mapping.text('containerPortType') === 'FROM_OFFER'
              ? 0
              : (mapping.number('containerPort') ?? 0),
        }))
      : Array.from({ length: Math.min(count, MAX_PORTS + 1) }, () => ({ number: 0 })),
    findings,
  );
}

/** Singularity's default of `startupTimeoutSeconds`. */
const STARTUP_SECONDS = 45;

function healthOf(check: Fields, ports: readonly Port[], findings: Findings): object | undefined {
  const uri = check.text('uri');
  if (uri === undefined) return undefined;
  const port = checkedPort(check, 'portNumber', ports);
  const isSecure = check.text('protocol')?.toUpperCase().startsWith('HTTPS') === true;
  if (port === undefined || isSecure) {
    findings.note(
      port === undefined
        ? 'the health check is left out: it has no port'
        : 'the health check is left out: HTTPS checks need a podTemplate',
    );
    check.skip();
    return undefined;
  }
  findings.note(
    'Singularity checked an instance only until its first success; now a later failure replaces it too: see template.health.maxConsecutiveFailures',
  );
  return compact({
    http: { path: rooted(uri), port: port.name },
    initialDelaySeconds: check.number('startupDelaySeconds') ?? 0,
    startupSeconds: check.number('startupTimeoutSeconds') ?? STARTUP_SECONDS,
    intervalSeconds: check.number('intervalSeconds') ?? 5,
    timeoutSeconds: check.number('responseTimeoutSeconds') ?? 5,
    maxConsecutiveFailures: check.number('maxRetries') ?? 0,
  });
}
