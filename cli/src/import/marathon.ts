import { posix } from 'node:path';
import { forAll, LOST_AGENT, noteRest, RESTART_BACKOFF, type UnsupportedFields } from './advice.ts';
import { urisOf } from './fetched.ts';
import { Fields, isObject, textOf, textsIn } from './fields.ts';
import { marathonConstraint } from './marathonConstraint.ts';
import { type App, dependenciesOf, type Member } from './marathonDependencies.ts';
import { marathonHealth } from './marathonHealth.ts';
import { marathonPorts } from './marathonPorts.ts';
import { marathonVolumes } from './marathonVolumes.ts';
import { dockerOptions, HOST_NETWORK } from './mesosContainer.ts';
import { mesosTemplate } from './mesosTemplate.ts';
import { type Choices, type Converted, compact, Findings, type JobManifest } from './types.ts';
import { envOf, imageOf, jobNameOf, labelsOf, noteUser, resourcesOf, shell } from './values.ts';

const KNOWN: UnsupportedFields = {
  advice: {
    readinessChecks: 'the health check also decides when an instance is ready',
    check: 'the health check is the only check',
    args: 'ignored, because the app also has a cmd',
    ...forAll(
      'ipAddress networkNames networks.name networks.labels',
      "each task has its own IP address, in the cluster's network",
    ),
    maximumOverCapacity: 'set the number of extra instances in spec.update.maxSurge',
    ignoreHttp1xx: 'a status from 200 to 399 is healthy, any other is not',
    ipProtocol: "the check uses the task's own IP address",
    acceptedResourceRoles: 'the role of the job decides what it may use',
    tty: 'tasks run without a terminal',
    residency:
      'an instance waits for the node of its volume without a time limit; delete its claim to start it elsewhere with an empty volume',
    killSelection: 'Mezzo chooses which instances to stop when scaling down',
    unreachableStrategy: LOST_AGENT,
    pullConfig: 'make a pull secret and name it in template.imagePullSecrets',
    resourceLimits: 'template.resources sets both requests and limits',
    executor: 'programs start without an executor',
    ...forAll(
      'persistent.type persistent.profileName persistent.constraints persistent.maxSize',
      'choose the kind of disk with storageClassName in spec.volumeClaimTemplates',
    ),
    ...forAll('backoffSeconds backoffFactor maxLaunchDelaySeconds', RESTART_BACKOFF),
    ...forAll(
      'portMappings.labels portDefinitions.labels',
      'callers find the job by its name, with spec.discovery',
    ),
  },
  quiet: `
    version versionInfo deployments tasks tasksRunning tasksStaged tasksHealthy tasksUnhealthy
    taskStats lastTaskFailure secrets enforceRole requirePorts ports portDefinitions
    container.type startupSeconds healthChecks.path healthChecks.port healthChecks.portIndex
  `,
  defaults: {
    maximumOverCapacity: [1],
    ipProtocol: ['IPv4'],
    backoffSeconds: [1],
    backoffFactor: [1.15],
    maxLaunchDelaySeconds: [300, 3600],
    killSelection: ['YOUNGEST_FIRST'],
    unreachableStrategy: [{ inactiveAfterSeconds: 300, expungeAfterSeconds: 600 }, 'disabled'],
    executor: ['//cmd'],
    residency: [
      { taskLostBehavior: 'WAIT_FOREVER' },
      { taskLostBehavior: 'WAIT_FOREVER', relaunchEscalationTimeoutSeconds: 3600 },
    ],
    'persistent.type': ['root'],
  },
};

/**
 * Converts the apps in a Marathon file: one app, a list, nested groups, or the response of
 * `GET /v2/apps`. A list of files is read as one, so that dependencies may cross them.
 */
export function importMarathon(file: unknown, choices: Choices): readonly Converted[] {
  const apps = appsOf(file, '/');
  const after = dependenciesOf(apps);
  return apps.map((app) => convertApp(app, after.get(app.path), choices));
}

const MEMBERS = ['apps', 'pods', 'groups'];

function appsOf(value: unknown, parent: string, groups: readonly Member[] = []): readonly App[] {
  if (Array.isArray(value)) return value.flatMap((element) => appsOf(element, parent, groups));
  if (!isObject(value)) throw new Error('not a Marathon app: an object with an id is expected');
  if (isObject(value['app'])) return appsOf(value['app'], parent, groups);
  const fields = new Fields(value);
  const id = fields.text('id') ?? '';
  const path = posix.resolve(parent, id);
  if (MEMBERS.every((name) => value[name] === undefined)) {
    if (id === '') throw new Error('not a Marathon app: it has no id');
    return [{ path, fields, groups, findings: new Findings() }];
  }
  const within = [...groups, { path, fields }];
  return MEMBERS.flatMap((name) => fields.list(name)).flatMap((member) =>
    appsOf(member, path, within),
  );
}

function convertApp(
  { path, fields: app, groups, findings }: App,
  after: readonly object[] | undefined,
  choices: Choices,
): Converted {
  if (app.has('containers')) {
    const hasArtifacts = app.objects('containers').some((container) => container.has('artifacts'));
    findings.problem(
      `it is a pod of ${app.list('containers').length} containers; write it as the spec.podTemplate of a ServiceJob${hasArtifacts ? ', with an init container that downloads its artifacts' : ''}`,
    );
    return { source: path, problems: findings.problems, notes: [] };
  }
  const spec = compact({ after, ...specOf(app, choices, findings) });
  noteRest([app, ...groups.map(({ fields }) => fields)], KNOWN, findings);
  return findings.of(path, {
    kind: 'ServiceJob',
    metadata: { name: jobNameOf(path, 'ServiceJob', findings) },
    spec,
  });
}

function specOf(app: Fields, choices: Choices, findings: Findings): JobManifest['spec'] {
  const container = app.at('container');
  const docker = container.at('docker');
  const instances = app.number('instances') ?? 1;
  const { ports, variables: portVariables } = marathonPorts(app, findings);
  const variables = {
    ...portVariables,
    ...dockerOptions(docker, findings),
    ...variablesOf(app.at('env'), findings),
  };
  const health = marathonHealth(app.objects('healthChecks'), ports, findings);
  noteSurroundings(app, findings);
  const { claims, ...mounts } = marathonVolumes(container.objects('volumes'), findings);
  const isResident = claims.length > 0 || app.has('residency');
  return compact({
    role: app.text('role') ?? choices.role,
    instances,
    template: mesosTemplate(
      {
        image: imageOf(docker.text('image'), choices.image, findings),
        imagePullPolicy: docker.isTrue('forcePullImage') ? 'Always' : undefined,
        ...commandOf(app),
        fetch: urisOf(app, findings),
        env: envOf(variables, findings),
        ports,
        resources: resourcesOf({
          cpus: app.amount('cpus', 'cpus') ?? 1,
          memMb: app.amount('mem', 'mebibytes') ?? 128,
          diskMb: app.amount('disk', 'mebibytes'),
          gpus: app.number('gpus'),
        }),
        labels: labelsOf(app.at('labels').asTexts(), findings),
        health,
        ...mounts,
        killGraceSeconds: app.number('taskKillGracePeriodSeconds'),
      },
      findings,
      container,
    ),
    volumeClaimTemplates: claims,
    constraints: app
      .list('constraints')
      .flatMap((constraint) => marathonConstraint(textsIn(constraint), instances, findings)),
    update: updateOf(app, instances, {
      startupSeconds: health?.startupSeconds ?? 0,
      canSurge: !isResident,
    }),
  });
}

/** `cmd` wins over `args`: Marathon refuses apps that have both. */
function commandOf(app: Fields): { command?: readonly string[]; args?: readonly string[] } {
  const cmd = app.text('cmd');
  if (cmd !== undefined && cmd !== '') return { command: shell(cmd) };
  return { args: app.texts('args') };
}

function variablesOf(
  env: Fields,
  findings: Findings,
): { readonly [name: string]: string | undefined } {
  const given: { [name: string]: string | undefined } = {};
  for (const [name, value] of Object.entries(env.all())) {
    if (isObject(value))
      findings.note(
        `variable ${name} refers to a secret: create a Kubernetes Secret and reference it with valueFrom.secretKeyRef`,
      );
    else given[name] = textOf(value);
  }
  return given;
}

/**
 * Builds the update settings, which limit how many instances an update may stop at a time. If no
 * instance may stop, Marathon starts the new tasks first.
 */
function updateOf(
  app: Fields,
  instances: number,
  { startupSeconds, canSurge }: { readonly startupSeconds: number; readonly canSurge: boolean },
): object {
  const least = app.at('upgradeStrategy').number('minimumHealthCapacity') ?? 1;
  const stoppable = instances - Math.ceil(instances * least);
  return compact({
    batchSize: stoppable > 0 ? stoppable : undefined,
    maxSurge: stoppable <= 0 && canSurge ? 1 : undefined,
    progressDeadlineSeconds: startupSeconds >= 300 ? startupSeconds + 600 : undefined,
  });
}

/** Adds notes about the app's network and user. */
function noteSurroundings(app: Fields, findings: Findings): void {
  const networks = app.objects('networks').map((network) => network.text('mode'));
  if (networks.includes('host')) findings.note(HOST_NETWORK);
  noteUser(app.text('user'), findings);
}
