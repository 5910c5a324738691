import type { z } from 'zod';
import type { Tier } from '../../../common/model/job.ts';
import { add, type Resources, resources } from '../../../common/model/resources.ts';
import type { TaskTemplate } from '../../../common/schema/crd/common.ts';
import type { Container, PodTemplateSpec, Probe } from '../../../common/schema/kubeObjects.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { containerResources, RESTRICTED_CONTAINER, RESTRICTED_POD } from './buildTaskPod.ts';
import { TASK_CONTAINER } from './containerFacts.ts';
import { withDeviceTolerations } from './deviceTolerations.ts';
import { withFetcher } from './fetchingPod.ts';
import { literal } from './literal.ts';
import { runnerResources, withRunner } from './runnerPod.ts';
import { envSource, envVar, fileGroupOf, podVolume, volumeMount } from './taskInputs.ts';

type Template = z.infer<typeof TaskTemplate>;
type Health = NonNullable<Template['health']>;

/** The user id for task containers if the template sets no user. It is the id of `nobody`. */
export const DEFAULT_USER = 65534;
/** As in Aurora: 30 s between SIGTERM and SIGKILL. */
const DEFAULT_GRACE_SECONDS = 30;
/** A starting task is checked at least this often, so that a long interval does not delay it. */
const STARTUP_PERIOD_SECONDS = 5;

/** The Pod for a short template: one container, with the restricted security settings. */
export function podOfShortTemplate(template: Template, tier: Tier | undefined): PodTemplateSpec {
  const pod = {
    ...(template.labels === undefined ? {} : { metadata: { labels: template.labels } }),
    spec: withDeviceTolerations({
      ...RESTRICTED_POD,
      securityContext: {
        ...RESTRICTED_POD.securityContext,
        runAsUser: template.runAsUser ?? DEFAULT_USER,
        ...fileGroupOf(template),
      },
      terminationGracePeriodSeconds: template.killGraceSeconds ?? DEFAULT_GRACE_SECONDS,
      ...(template.serviceAccountName === undefined
        ? {}
        : { serviceAccountName: template.serviceAccountName }),
      ...(template.imagePullSecrets === undefined
        ? {}
        : { imagePullSecrets: template.imagePullSecrets }),
      containers: [container(template, tier)],
      ...(template.volumes === undefined ? {} : { volumes: template.volumes.map(podVolume) }),
    }),
  };
  return withFetcher(template.processes === undefined ? pod : withRunner(pod, template), template);
}

/**
 * Resources of one instance, with those of its runner. A revocable task borrows its CPU, and owns
 * its memory unless its template sets `borrowsMemory`.
 */
export function needsOf(
  template: Pick<Template, 'resources' | 'borrowsMemory' | 'processes'>,
  tier: Tier | undefined,
): { readonly resources: Resources; readonly revocable: Resources } {
  const wanted = add(parseResources(template.resources), runnerResources(template));
  if (tier !== 'revocable') return { resources: wanted, revocable: {} };
  const { cpus, mem, ...others } = wanted;
  return template.borrowsMemory === true
    ? { resources: resources(others), revocable: resources({ cpus, mem }) }
    : { resources: resources({ ...others, mem }), revocable: resources({ cpus }) };
}

function container(template: Template, tier: Tier | undefined): Container {
  const needs = needsOf(template, tier);
  return {
    name: TASK_CONTAINER,
    image: template.image,
    imagePullPolicy: template.imagePullPolicy ?? 'IfNotPresent',
    ...(template.command === undefined ? {} : { command: template.command.map(literal) }),
    ...(template.args === undefined ? {} : { args: template.args.map(literal) }),
    ...(template.env === undefined ? {} : { env: template.env.map(envVar) }),
    ...(template.envFrom === undefined ? {} : { envFrom: template.envFrom.map(envSource) }),
    ...(template.ports === undefined ? {} : { ports: template.ports }),
    ...(template.volumes === undefined ? {} : { volumeMounts: template.volumes.map(volumeMount) }),
    resources: containerResources(needs.resources, needs.revocable),
    ...(template.health === undefined ? {} : probesOf(template.health)),
    securityContext: RESTRICTED_CONTAINER,
  };
}

function probesOf(
  health: Health,
): Pick<Container, 'startupProbe' | 'readinessProbe' | 'livenessProbe'> {
  const handler = handlerOf(health);
  if (handler === undefined) return {};
  const { startupSeconds, intervalSeconds = 10, maxConsecutiveFailures = 0 } = health;
  const probe = {
    ...handler,
    initialDelaySeconds: health.initialDelaySeconds ?? 15,
    periodSeconds: intervalSeconds,
    timeoutSeconds: health.timeoutSeconds ?? 1,
    failureThreshold: maxConsecutiveFailures + 1,
  };
  const probes = { readinessProbe: probe, livenessProbe: probe };
  if (startupSeconds === undefined) return probes;
  const periodSeconds = Math.min(intervalSeconds, STARTUP_PERIOD_SECONDS);
  const toleratedSeconds = startupSeconds + maxConsecutiveFailures * intervalSeconds;
  const failureThreshold = Math.ceil(toleratedSeconds / periodSeconds) + 1;
  return { ...probes, startupProbe: { ...probe, periodSeconds, failureThreshold } };
}

function handlerOf({ http, tcp, command }: Health): Probe | undefined {
  if (http) return { httpGet: http };
  if (tcp) return { tcpSocket: tcp };
  if (command) return { exec: { command: command.map(literal) } };
  return undefined;
}
