import { type Fields, isObject } from '../fields.ts';
import { dockerOptions, noteHostFolders } from '../mesosContainer.ts';
import { mesosTemplate } from '../mesosTemplate.ts';
import { type Choices, compact, type Findings } from '../types.ts';
import { envOf, imageOf, resourcesOf, shell } from '../values.ts';
import type { Scope } from './mustache.ts';
import { amountsOf, commandOf } from './task.ts';

interface Context {
  readonly choices: Choices;
  readonly findings: Findings;
  readonly tier: string | undefined;
}

export function templateOf(
  job: Fields,
  scope: Scope,
  { choices, findings, tier }: Context,
): object {
  const task = job.at('task');
  const container = containerOf(job.at('container'));
  const image = imageIn(container);
  if (JSON.stringify(container.peek('image') ?? '').includes('{{docker.image['))
    findings.note(
      `${image} is a mutable tag, and Aurora resolved it to a digest: pin the image as ${image?.replace(/:[^:/]*$/, '')}@sha256:…`,
    );
  noteHostFolders(container.objects('volumes'), findings);
  const amounts = amountsOf(task, findings);
  const { cpus, memMb, ...others } = amounts;
  const isLent = tier === 'revocable';
  if (isLent && Object.values(others).some((amount) => amount !== undefined && amount > 0))
    findings.note('disk and gpus are left out: the revocable tier supports only cpus and mem');
  return mesosTemplate(
    {
      image: imageOf(image, choices.image, findings),
      command: shell(commandOf(task, findings)),
      env: envOf(dockerOptions(container, findings), findings),
      ports: scope.ports,
      resources: resourcesOf(isLent ? { cpus, memMb } : amounts),
      health: healthOf(job, scope, findings),
      killGraceSeconds: task.number('finalization_wait'),
    },
    findings,
  );
}

/** Unwraps a `Docker(…)` or `Mesos(…)` that is nested in a `Container(…)`. */
function containerOf(container: Fields): Fields {
  if (container.text('type') !== 'Container') return container;
  return container.at(container.has('docker') ? 'docker' : 'mesos');
}

/** Returns the image, which is given as a string or as `DockerImage(name = …, tag = …)`. */
function imageIn(container: Fields): string | undefined {
  if (!isObject(container.peek('image'))) return container.text('image');
  const image = container.at('image');
  return `${image.text('name')}:${image.text('tag') ?? 'latest'}`;
}

function healthOf(job: Fields, scope: Scope, findings: Findings): object | undefined {
  if (!job.has('health_check_config')) return undefined;
  const config = job.at('health_check_config');
  const checker = config.at('health_checker');
  const command = checker.at('shell').text('shell_command');
  const portmap = job.at('announce').at('portmap');
  const alias = portmap.text('health') ?? 'health';
  portmap.skip();
  const port = scope.ports[scope.portNames.indexOf(alias)];
  if (command === undefined && port === undefined) {
    findings.note('the health check is left out: the job has no port named health');
    config.skip();
    return undefined;
  }
  const http = checker.at('http');
  if (http.text('expected_response') !== undefined)
    findings.note('the health check uses the HTTP status and ignores the response body');
  return compact({
    command: command === undefined ? undefined : shell(command),
    http:
      command === undefined && port !== undefined
        ? { path: http.text('endpoint') ?? '/health', port: port.name }
        : undefined,
    initialDelaySeconds: config.number('initial_interval_secs') ?? 15,
    intervalSeconds: config.number('interval_secs') ?? 10,
    timeoutSeconds: config.number('timeout_secs') ?? 1,
    maxConsecutiveFailures: config.number('max_consecutive_failures') ?? 0,
  });
}
