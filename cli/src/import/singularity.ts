import { ALERTS, forAll, noteRest, type UnsupportedFields } from './advice.ts';
import { Fields } from './fields.ts';
import { timeZoneOf } from './schedule.ts';
import { programOf, secondsOf, templateOf } from './singularityDeploy.ts';
import { scheduleOf } from './singularitySchedule.ts';
import { type Choices, type Converted, compact, Findings, type JobManifest } from './types.ts';
import { jobNameOf } from './values.ts';

/**
 * A Singularity request and its deploy. The request defines when tasks run and how many. The deploy
 * defines the program to run.
 */
interface Pair {
  readonly id: string;
  readonly request: Fields;
  readonly deploy: Fields;
  /** The state of the request. Only the responses of Singularity's API have it. */
  readonly state: string | undefined;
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
    ...forAll('owners emailConfigurationOverrides', ALERTS),
    scheduledExpectedRuntimeMillis:
      'no notification is sent about a slow run; maxRunSeconds stops it',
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
    ...forAll('maxTaskThreads maxOpenFiles', "the node's kubelet and runtime set such limits"),
    ...forAll(
      'loggingTag loggingExtraFields taskLogErrorRegex taskLogErrorRegexCaseSensitive',
      'program output goes to the container log, and Mezzo does not read it',
    ),
    ...forAll(
      'startupIntervalSeconds healthcheckMaxTotalTimeoutSeconds',
      'set the times in template.health',
    ),
    ...forAll(
      'allowBounceToSameHost maxTasksPerOffer',
      'limit the instances on one node in spec.constraints',
    ),
    bounceAfterScale: 'scaling restarts no instance',
    runImmediately: 'start a run with mezzo job run',
    mesosLabels: 'use template.labels',
  },
  quiet: `
    id requestId version timestamp metadata daemon schedule scheduleType user agentPlacement
    containerInfo.type protocol containerPort hostPortType hostPort portIndex
    deployInstanceCountPerStep deployHealthTimeoutSeconds autoAdvanceDeploySteps
    hideEvenNumberAcrossRacksHint
  `,
  defaults: {
    successfulExitCodes: [[0]],
    customExecutorCmd: ['/usr/local/bin/singularity-executor'],
  },
};

/** The fields that all kinds of job share, and their source. */
interface Draft extends Pair {
  readonly run: { readonly instances?: number | undefined };
  readonly parameters: readonly object[] | undefined;
  readonly findings: Findings;
}

type Job = Pick<JobManifest, 'kind' | 'spec'>;

const JOB_OF_TYPE: ReadonlyMap<string, (draft: Draft) => Job> = new Map([
  ['SERVICE', service],
  ['WORKER', service],
  ['SCHEDULED', scheduled],
  ['RUN_ONCE', once],
  ['ON_DEMAND', onDemand],
]);

/** Whether Singularity started no tasks for the request. Source: its `RequestState`. */
const isStopped = ({ state = '' }: Pair): boolean =>
  /^(PAUSED|FINISHED|DELETING|DELETED)$/.test(state);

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
  const states = new Map<string, string>();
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
    if (file.has('state')) states.set(requested ?? deployed ?? '', file.text('state') ?? '');
    if (deployed === undefined && requested === undefined)
      throw new Error('not a Singularity request or deploy: it has no id and no requestId');
  }
  const ids = [...new Set([...requests.keys(), ...deploys.keys()])];
  return ids.map((id) =>
    convert(
      {
        id,
        request: requests.get(id) ?? NONE,
        deploy: deploys.get(id) ?? NONE,
        state: states.get(id),
      },
      choices,
    ),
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

function typeOf(request: Fields): string {
  const type = request.text('requestType');
  if (type !== undefined) return type;
  if (request.has('schedule') || request.has('quartzSchedule')) return 'SCHEDULED';
  return request.flag('daemon') === false ? 'ON_DEMAND' : 'SERVICE';
}

function convert(pair: Pair, choices: Choices): Converted {
  const { id, request, deploy } = pair;
  const findings = new Findings();
  if (deploy === NONE) findings.problem('its deploy is missing: pass the deploy file as well');
  if (request === NONE)
    findings.note('its request file is missing, so it is imported as a service with one instance');
  const type = typeOf(request);
  if (!JOB_OF_TYPE.has(type))
    findings.problem(
      `requestType ${type} is unknown: write one of ${[...JOB_OF_TYPE.keys()].join(', ')}`,
    );
  const { parameters, ...program } = programOf(deploy, type === 'ON_DEMAND', findings);
  const run = {
    role: choices.role,
    instances: request.number('instances'),
    template: deploy === NONE ? {} : templateOf(deploy, { ...choices, ...program }, findings),
    constraints: constraintsOf(request, findings),
  };
  const { kind, spec } = (JOB_OF_TYPE.get(type) ?? service)({ ...pair, run, parameters, findings });
  noteRest([request, deploy], KNOWN, findings);
  return findings.of(id, {
    kind,
    metadata: { name: jobNameOf(id, kind, findings) },
    spec: compact(spec),
  });
}

function service(draft: Draft): Job {
  const { run, deploy, state, findings } = draft;
  if (isStopped(draft))
    findings.note(
      `it was ${state}, so it has no instances: set spec.instances to ${run.instances ?? 1} to start it`,
    );
  const instances = isStopped(draft) ? 0 : run.instances;
  return { kind: 'ServiceJob', spec: { ...run, instances, update: updateOf(deploy, findings) } };
}

function scheduled(draft: Draft): Job {
  const { request, findings } = draft;
  return cronJob(draft, {
    schedule: scheduleOf(request, findings),
    timeZone: timeZoneOf(request.text('scheduleTimeZone'), findings),
    collisionPolicy: 'CancelNew',
  });
}

function once(draft: Draft): Job {
  if (isStopped(draft)) return stored(draft);
  if (draft.state !== undefined)
    draft.findings.note('it ran when it was deployed, and runs again when you apply the job');
  return { kind: 'AdhocJob', spec: adhocSpecOf(draft) };
}

/** A run of an ON_DEMAND request is one task. Its `instances` limit the concurrent runs. */
function onDemand(draft: Draft): Job {
  const { instances, ...run } = draft.run;
  if (instances === 1) return stored({ ...draft, run });
  if (instances !== undefined)
    draft.findings.note(
      `instances: concurrent runs are no longer limited to ${instances}, only by the quota of the role`,
    );
  return stored({ ...draft, run }, 'Allow');
}

function stored(draft: Draft, collisionPolicy?: 'Allow'): Job {
  draft.findings.note('applying it starts nothing: start each run with mezzo job run');
  return cronJob(draft, { onDemand: true, collisionPolicy, parameters: draft.parameters });
}

function cronJob(draft: Draft, trigger: object): Job {
  const suspend = isStopped(draft) || undefined;
  if (suspend)
    draft.findings.note(`it was ${draft.state}: no run starts until you set spec.suspend to false`);
  return {
    kind: 'CronJob',
    spec: { ...trigger, suspend, jobTemplate: { spec: adhocSpecOf(draft) } },
  };
}

const adhocSpecOf = ({ run, request }: Draft): Job['spec'] =>
  compact({
    ...run,
    maxRetries: request.number('numRetriesOnFailure'),
    maxRunSeconds: secondsOf(request.number('taskExecutionTimeLimitMillis')),
  });

function updateOf(deploy: Fields, findings: Findings): object {
  const startup = deploy.at('healthcheck').number('startupTimeoutSeconds');
  if (deploy.flag('autoAdvanceDeploySteps') === false)
    findings.note('each step of its updates needed manual approval: use spec.update.steps');
  return compact({
    batchSize: deploy.number('deployInstanceCountPerStep'),
    progressDeadlineSeconds: deploy.number('deployHealthTimeoutSeconds') ?? startup,
  });
}

function constraintsOf(request: Fields, findings: Findings): readonly object[] {
  const needed = {
    ...request.at('requiredSlaveAttributes').asTexts(),
    ...request.at('requiredAgentAttributes').asTexts(),
  };
  const placement = request.text('slavePlacement') ?? request.text('agentPlacement') ?? '';
  if (placement.startsWith('SPREAD_ALL'))
    findings.note(
      `${placement}: the number of instances is now fixed; use spec.perAgent for one on each node`,
    );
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
