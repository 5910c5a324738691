// Decides which image and health check an Aurora job gets.

import { type Fields, isObject } from '../fields.ts';
import { dockerOptions, noteHostFolders } from '../mesosContainer.ts';
import { mesosTemplate } from '../mesosTemplate.ts';
import { type Choices, compact, type Findings } from '../types.ts';
import { envOf, imageOf, noteUser, resourcesOf, rooted, shell } from '../values.ts';
import type { Scope } from './lateNames.ts';
import { lineOf } from './processes.ts';
import { bashCommandOf } from './shellLine.ts';
import { amountsOf, programOf } from './task.ts';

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
  noteUser(task.text('user'), findings);
  const amounts = amountsOf(task, findings);
  const { cpus, memMb, ...others } = amounts;
  const isLent = tier === 'revocable';
  if (isLent && Object.values(others).some((amount) => amount !== undefined && amount > 0))
    findings.note('disk and gpus are left out: the revocable tier supports only cpus and mem');
  return mesosTemplate(
    {
      image: imageOf(image, choices.image, findings),
      ...programOf(job, scope),
      env: envOf(dockerOptions(container, findings), findings),
      ports: [...new Set(scope.ports.values())],
      resources: resourcesOf(isLent ? { cpus, memMb } : amounts),
      health: healthOf(job, scope, findings),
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
  // Kubernetes cannot run an App Container image.
  if (image.text('type') === 'AppcImage') return undefined;
  return `${image.text('name')}:${image.text('tag') ?? 'latest'}`;
}

/** A port named `health` turns the check on, even without a `health_check_config`. */
function healthOf(job: Fields, scope: Scope, findings: Findings): object | undefined {
  const config = job.at('health_check_config');
  const probe = probeOf(config, scope);
  if (probe === undefined) {
    if (job.has('health_check_config'))
      findings.note('the health check is left out: the job has no port named health');
    config.skip();
    return undefined;
  }
  return compact({
    ...probe,
    initialDelaySeconds: 0,
    startupSeconds: config.number('initial_interval_secs') ?? 15,
    intervalSeconds: config.number('interval_secs') ?? 10,
    timeoutSeconds: config.number('timeout_secs') ?? 1,
    maxConsecutiveFailures: config.number('max_consecutive_failures') ?? 0,
  });
}

function probeOf(config: Fields, scope: Scope): object | undefined {
  const checker = config.at('health_checker');
  if (checker.has('shell')) {
    const line = lineOf(checker.at('shell'), 'shell_command', scope);
    return { command: bashCommandOf(line, 'the health check', scope.findings) ?? shell(line) };
  }
  const port = scope.ports.get('health');
  if (port === undefined) return undefined;
  // Older files have the fields of the HTTP check in the HealthCheckConfig itself.
  const http = checker.has('http') ? checker.at('http') : config;
  const body = http.text('expected_response') ?? 'ok';
  if (body !== '')
    scope.findings.note(
      `the health check uses the HTTP status, and does not require the response "${body}"`,
    );
  return { http: { path: rooted(http.text('endpoint') ?? '/health'), port: port.name } };
}
