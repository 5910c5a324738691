import { ALERTS, forAll, noteRest, type UnsupportedFields } from './advice.ts';
import { noteFetched } from './fetched.ts';
import { Fields } from './fields.ts';
import { dockerOptions, noteHostFolders } from './mesosContainer.ts';
import { mesosTemplate } from './mesosTemplate.ts';
import { cronLineOf, timeZoneOf } from './schedule.ts';
import { type Choices, type Converted, compact, Findings, type JobManifest } from './types.ts';
import {
  checkedPort,
  envOf,
  imageOf,
  jobNameOf,
  labelsOf,
  noteUser,
  type Port,
  portsOf,
  portVariables,
  resourcesOf,
  rooted,
  shell,
} from './values.ts';

/**
 * A Singularity request and its deploy. The request defines when tasks run and how many. The deploy
 * defines the program to run.
 */
interface Pair {
  readonly id: string;
  readonly request: Fields;
  readonly deploy: Fields;
}

/** Placeholder for a missing request or deploy. */
const NONE = new Fields({});

const KNOWN: UnsupportedFields = {
  advice: {
    ...forAll(
      'loadBalanced loadBalancerGroups loadBalancerPortIndex loadBalancerOptions ' +
        'loadBalancerDomains loadBalancerAdditionalRoutes loadBalancerTemplate',
      'use spec.discovery and an Ingress',
    ),
    serviceBasePath: 'set it as the path of an Ingress',
    ...forAll(
      'considerHealthyAfterRunningForSeconds deployStepWaitTimeMs',
      'use spec.update.watchSeconds',
    ),
    ...forAll('owners emailConfigurationOverrides scheduledExpectedRuntimeMillis', ALERTS),
    ...forAll(
      'group groups readOnlyGroups readWriteGroups actionPermissions',
      'use RBAC in the namespace of the job to control who may change it',
    ),
    rackSensitive: 'instances are spread over zones by default',
    rackAffinity: 'name the zones in spec.constraints',
    requiredRole: 'name the role with --role',
    taskPriorityLevel: 'set spec.priority',
    ...forAll(
      'skipHealthchecks skipHealthchecksOnDeploy',
      'health checks cannot be skipped: remove template.health to disable them',
    ),
    failureStatusCodes: 'a status from 200 to 399 is healthy, any other is not',
    successfulExitCodes: 'only exit code 0 counts as success',
    taskEnv: 'an instance finds its number in MEZZO_INSTANCE',
    customExecutorCmd: 'programs start without an executor',
  },
  quiet: `
    id requestId version timestamp metadata daemon schedule scheduleType user agentPlacement
    mesosLabels containerInfo.type protocol containerPort hostPortType hostPort portIndex
    deployInstanceCountPerStep deployHealthTimeoutSeconds autoAdvanceDeploySteps
    bounceAfterScale allowBounceToSameHost hideEvenNumberAcrossRacksHint maxTasksPerOffer
    taskLogErrorRegex taskLogErrorRegexCaseSensitive runImmediately startupIntervalSeconds
    healthcheckMaxTotalTimeoutSeconds loggingTag loggingExtraFields maxTaskThreads maxOpenFiles
  `,
  defaults: {
    successfulExitCodes: [[0]],
    customExecutorCmd: ['/usr/local/bin/singularity-executor'],
  },
};

const KIND: { readonly [type: string]: JobManifest['kind'] } = {
  SERVICE: 'ServiceJob',
  WORKER: 'ServiceJob',
  SCHEDULED: 'CronJob',
  RUN_ONCE: 'AdhocJob',
  ON_DEMAND: 'AdhocJob',
};

/**
 * Converts Singularity requests and deploys from one or more files. Each request is combined into
 * one job with the deploy that refers to it by `requestId`.
 */
export function importSingularity(
  files: readonly unknown[],
  choices: Choices,
): readonly Converted[] {
  const requests = new Map<string, Fields>();
  const deploys = new Map<string, Fields>();
  for (const file of files.flat().map((value) => new Fields(value))) {
    const deploy = partOf(file, ['deploy', 'activeDeploy']);
    const deployed = deploy.text('requestId');
    if (deployed !== undefined) deploys.set(deployed, withHealthcheck(deploy));
    // A deploy has its own ID, which is not a request ID. One file may contain both a request and a
    // deploy, as Singularity's API responses do.
    const isRequest = deployed === undefined || file.has('request');
    const request = partOf(file, ['request']);
    const requested = isRequest ? request.text('id') : undefined;
    if (requested !== undefined) requests.set(requested, request);
    if (deployed === undefined && requested === undefined)
      throw new Error('not a Singularity request or deploy: it has no id and no requestId');
  }
  const ids = [...new Set([...requests.keys(), ...deploys.keys()])];
  return ids.map((id) =>
    convert({ id, request: requests.get(id) ?? NONE, deploy: deploys.get(id) ?? NONE }, choices),
  );
}

/**
 * Returns the first nested object in `names` that exists in the file. If none exists, returns the
 * file's top-level object.
 */
function partOf(file: Fields, names: readonly string[]): Fields {
  const name = names.find((candidate) => file.has(candidate));
  return name === undefined ? file : file.at(name);
}

/**
 * Older deploys have their health check fields at the top level. This maps each field to its name
 * there.
 */
const OLD_CHECK: { readonly [field: string]: string } = {
  uri: 'healthcheckUri',
  protocol: 'healthcheckProtocol',
  portIndex: 'healthcheckPortIndex',
  intervalSeconds: 'healthcheckIntervalSeconds',
  responseTimeoutSeconds: 'healthcheckTimeoutSeconds',
  maxRetries: 'healthcheckMaxRetries',
};

function withHealthcheck(deploy: Fields): Fields {
  const names = Object.values(OLD_CHECK);
  const old = Object.entries(OLD_CHECK).map(([field, name]) => [field, deploy.peek(name)]);
  const healthcheck = deploy.has('healthcheck')
    ? deploy.peek('healthcheck')
    : Object.fromEntries(old);
  const others = Object.entries(deploy.all()).filter(([name]) => !names.includes(name));
  return new Fields({ ...Object.fromEntries(others), healthcheck });
}

function kindOf(request: Fields): JobManifest['kind'] {
  const type = request.text('requestType');
  if (type !== undefined) return KIND[type] ?? 'ServiceJob';
  if (request.has('schedule') || request.has('quartzSchedule')) return 'CronJob';
  return request.flag('daemon') === false ? 'AdhocJob' : 'ServiceJob';
}

function convert(pair: Pair, choices: Choices): Converted {
  const { id, request, deploy } = pair;
  const findings = new Findings();
  if (deploy === NONE) findings.problem('its deploy is missing: pass the deploy file as well');
  if (request === NONE)
    findings.note('its request file is missing, so it is imported as a service with one instance');
  const kind = kindOf(request);
  const template = deploy === NONE ? {} : templateOf(deploy, choices, findings);
  const run = compact({
    role: choices.role,
    instances: request.number('instances'),
    template,
    constraints: constraintsOf(request),
  });
  const ending = {
    ...run,
    maxRetries: request.number('numRetriesOnFailure'),
    maxRunSeconds: secondsOf(request.number('taskExecutionTimeLimitMillis')),
  };
  const specs: { readonly [of in JobManifest['kind']]: () => JobManifest['spec'] } = {
    ServiceJob: () => ({ ...run, update: updateOf(deploy, findings) }),
    AdhocJob: () => ending,
    CronJob: () => ({
      schedule: scheduleOf(request, findings),
      timeZone: timeZoneOf(request.text('scheduleTimeZone'), findings),
      collisionPolicy: 'CancelNew',
      jobTemplate: { spec: compact(ending) },
    }),
  };
  const spec = compact(specs[kind]());
  noteRest([request, deploy], KNOWN, findings);
  return findings.of(id, { kind, metadata: { name: jobNameOf(id, kind, findings) }, spec });
}

const secondsOf = (millis: number | undefined): number | undefined =>
  millis === undefined ? undefined : Math.max(1, Math.ceil(millis / 1000));

function updateOf(deploy: Fields, findings: Findings): object {
  const startup = deploy.at('healthcheck').number('startupTimeoutSeconds');
  if (deploy.flag('autoAdvanceDeploySteps') === false)
    findings.note('each step of its updates needed manual approval: use spec.update.steps');
  return compact({
    batchSize: deploy.number('deployInstanceCountPerStep'),
    progressDeadlineSeconds: deploy.number('deployHealthTimeoutSeconds') ?? startup,
  });
}

function constraintsOf(request: Fields): readonly object[] {
  const needed = {
    ...request.at('requiredSlaveAttributes').asTexts(),
    ...request.at('requiredAgentAttributes').asTexts(),
  };
  const placement = request.text('slavePlacement') ?? request.text('agentPlacement') ?? '';
  return [
    ...Object.entries(needed).map(([attribute, value]) => ({
      attribute,
      operator: 'In',
      values: [value],
    })),
    ...(placement.startsWith('SEPARATE')
      ? [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 1 }]
      : []),
  ];
}

/**
 * Converts a request's schedule to cron. Quartz schedules start with seconds, use `?` for any day,
 * and number weekdays from 1 for Sunday.
 */
export function scheduleOf(request: Fields, findings: Findings): string {
  const text = (request.text('quartzSchedule') ?? request.text('schedule') ?? '').trim();
  if (request.text('scheduleType') === 'RFC5545' || /FREQ=/i.test(text)) {
    findings.problem('its schedule is an RFC 5545 rule: rewrite it as a cron expression');
    return text;
  }
  const fields = text.split(/\s+/);
  if (fields.length < 6) return cronLineOf(text, findings);
  if (fields[0] !== '0') findings.note(`runs start at the full minute, not at second ${fields[0]}`);
  if (fields.length > 6 && fields[6] !== '*')
    findings.note(`the year ${fields[6]} is ignored: cron has no year field`);
  const [minute, hour, day, month, weekday = '*'] = fields.slice(1, 6);
  if (/[LW#]/.test(`${day === 'L' ? '' : day}${weekday}`.replace(/[A-Z]{3}/g, ''))) {
    findings.problem(`cron cannot express the days of ${text}`);
    return text;
  }
  const days = weekday.replace(/(?<!\/)\b[1-7]\b/g, (number) => String(Number(number) - 1));
  return cronLineOf([minute, hour, day, month, days].join(' '), findings);
}

function templateOf(deploy: Fields, choices: Choices, findings: Findings): object {
  const container = deploy.at('containerInfo');
  const docker = container.at('docker');
  const resources = deploy.at('resources');
  const executor = deploy.at('executorData');
  const ports = readPorts(docker, resources.number('numPorts') ?? 0, findings);
  noteHostFolders(container.objects('volumes'), findings);
  const artifacts = ['embeddedArtifacts', 'externalArtifacts', 's3Artifacts'];
  noteFetched(
    [...deploy.list('uris'), ...artifacts.flatMap((field) => executor.list(field))],
    findings,
  );
  noteUser(executor.text('user') ?? deploy.text('user'), findings);
  const variables = {
    ...portVariables(ports),
    ...dockerOptions(docker, findings),
    ...deploy.at('env').asTexts(),
  };
  return mesosTemplate(
    {
      image: imageOf(docker.text('image'), choices.image, findings),
      imagePullPolicy: docker.isTrue('forcePullImage') ? 'Always' : undefined,
      ...commandOf(deploy, executor, findings),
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
  );
}

function commandOf(deploy: Fields, executor: Fields, findings: Findings): object {
  const more = executor.texts('extraCmdLineArgs');
  const ofExecutor = executor.text('cmd');
  const command = deploy.text('command') ?? (ofExecutor && [ofExecutor, ...more].join(' '));
  const words = deploy.texts('arguments');
  if (command === undefined) return { args: words };
  if (/ -c\s*$/.test(command))
    findings.note(
      `the command ends in -c: it expected arguments from each run; add them to the command`,
    );
  return { command: words.length > 0 ? [command, ...words] : shell(command) };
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
      : Array.from({ length: count }, () => ({ number: 0 })),
    findings,
  );
}

/** The default of `initialDelaySeconds`. */
const FIRST_CHECK_SECONDS = 15;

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
  const delay = check.number('startupDelaySeconds');
  const startup = check.number('startupTimeoutSeconds');
  if (startup !== undefined)
    findings.note(
      `it had ${startup} seconds to start, and is now checked after ${delay ?? FIRST_CHECK_SECONDS} seconds: set template.health.initialDelaySeconds to its startup time`,
    );
  return compact({
    http: { path: rooted(uri), port: port.name },
    initialDelaySeconds: delay,
    intervalSeconds: check.number('intervalSeconds') ?? 5,
    timeoutSeconds: check.number('responseTimeoutSeconds') ?? 5,
    maxConsecutiveFailures: check.number('maxRetries') ?? 0,
  });
}
