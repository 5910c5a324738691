import {
  ALERTS,
  LOST_AGENT,
  noteRest,
  RESTART_BACKOFF,
  type UnsupportedFields,
} from '../advice.ts';
import { Fields } from '../fields.ts';
import { cronLineOf } from '../schedule.ts';
import { type Choices, type Converted, compact, Findings, type JobManifest } from '../types.ts';
import { dashed, jobNameOf, type Port } from '../values.ts';
import { filledIn, portsIn, type Scope } from './mustache.ts';
import { processNames } from './task.ts';
import { templateOf } from './template.ts';
import { isStruct, plainOf, type Struct, wordOf } from './values.ts';

const KNOWN: UnsupportedFields = {
  advice: {
    contact: ALERTS,
    announce: 'only a ServiceJob supports service discovery',
    zk_path: 'clients find the job by its DNS name, not through ZooKeeper',
    partition_policy: LOST_AGENT,
    min_duration: RESTART_BACKOFF,
    max_failures: 'a failed process ends its task, and the whole task is restarted',
    executor_config: 'programs start without an executor',
    metadata: 'use template.labels',
    logger: 'program output goes to the container log',
    min_consecutive_successes: 'one successful check marks a task healthy',
    expected_response_code: 'a status from 200 to 399 is healthy, any other is not',
  },
  quiet: `
    type name cluster enable_hooks production task.constraints max_concurrency primary_port portmap
    update_config sla_policy duration_secs
  `,
  defaults: {
    min_duration: [5],
    max_failures: [1],
    min_consecutive_successes: [1],
    expected_response_code: [200],
  },
};

const TIERS: { readonly [tier: string]: string } = {
  preferred: 'production',
  preemptible: 'preemptible',
  revocable: 'revocable',
};

const COLLISION: { readonly [policy: string]: string } = {
  KILL_EXISTING: 'KillExisting',
  CANCEL_NEW: 'CancelNew',
  RUN_OVERLAP: 'Allow',
};

/** Converts one job of an Aurora file. */
export function convertJob(struct: Struct, choices: Choices): Converted {
  const findings = new Findings();
  const scope = scopeOf(struct, choices, findings);
  const job = new Fields(plainOf(struct), (text) => filledIn(text, scope));
  const task = job.at('task');
  const given = job.text('name') ?? task.text('name') ?? processNames(task)[0] ?? '';
  const isService = job.text('type') === 'Service' || job.isTrue('service');
  const kind: JobManifest['kind'] = job.has('cron_schedule')
    ? 'CronJob'
    : isService
      ? 'ServiceJob'
      : 'AdhocJob';
  const instances = job.number('instances') ?? 1;
  const tier = tierOf(job, findings);
  const common = {
    role: job.text('role') ?? choices.role,
    instances,
    tier,
    priority: job.number('priority'),
    template: templateOf(job, scope, { choices, findings, tier }),
    constraints: constraintsOf(job.at('constraints'), findings),
  };
  const failures = job.number('max_task_failures') ?? 1;
  const ending = compact({ ...common, maxRetries: failures < 0 ? 1000 : failures - 1 });
  const specs = {
    ServiceJob: () => ({ ...common, ...serviceOf(job, scope.ports, { instances, findings }) }),
    AdhocJob: () => ending,
    CronJob: () => ({
      schedule: cronLineOf(job.text('cron_schedule'), findings),
      timeZone: 'Etc/UTC',
      collisionPolicy: COLLISION[job.text('cron_collision_policy') ?? 'KILL_EXISTING'],
      catchUp: 'Skip',
      jobTemplate: { spec: ending },
    }),
  };
  const spec = compact(specs[kind]());
  const lifecycle = job.at('lifecycle');
  if (lifecycle.has('http'))
    findings.note('lifecycle: instances are stopped by SIGTERM, not by an HTTP call');
  lifecycle.skip();
  const environment = dashed(job.text('environment') ?? '');
  const labels: { readonly [name: string]: string } = environment === '' ? {} : { environment };
  if (scope.unbound.size > 0)
    findings.problem(
      `give values to these names with --bind NAME=VALUE: ${[...scope.unbound].join(', ')}`,
    );
  noteRest([job], KNOWN, findings);
  return findings.of(given, {
    kind,
    metadata: compact({ name: jobNameOf(given, kind, findings), labels }),
    spec,
  });
}

function scopeOf(job: Struct, choices: Choices, findings: Findings): Scope {
  const { announce } = job.fields;
  const primary = isStruct(announce) ? [wordOf(announce.fields['primary_port']) ?? 'http'] : [];
  return {
    ...portsIn([job, choices.bind], primary, findings),
    bound: { ...job.fields, ...job.bound, ...choices.bind },
    unbound: new Set(),
  };
}

function tierOf(job: Fields, findings: Findings): string | undefined {
  const given = job.text('tier');
  const tier = TIERS[given ?? ''];
  if (given !== undefined && tier === undefined)
    findings.note(`tier ${given} is unknown: choose one with spec.tier`);
  return tier ?? (job.isTrue('production') ? 'production' : undefined);
}

/**
 * Builds the fields that only services have. All numbers are written explicitly, because Mezzo's
 * defaults differ from Aurora's.
 */
function serviceOf(
  job: Fields,
  [port]: readonly Port[],
  { instances, findings }: { readonly instances: number; readonly findings: Findings },
): object {
  const isAnnounced = job.at('announce').text('type') !== undefined;
  return {
    sla: slaOf(job.at('sla_policy'), instances, findings),
    discovery: isAnnounced && port !== undefined ? { enabled: true, port: port.name } : undefined,
    update: updateOf(job.at('update_config'), instances, findings),
  };
}

function slaOf(policy: Fields, instances: number, findings: Findings): object | undefined {
  const type = policy.text('type');
  if (type === 'CoordinatorSlaPolicy') {
    findings.note('CoordinatorSlaPolicy is not supported; set a fixed sla.minAvailable instead');
    policy.skip();
  } else if (type !== undefined) findings.note('the duration of the SLA policy is ignored');
  const percentage = policy.number('percentage');
  const minimum =
    policy.number('count') ??
    (percentage === undefined ? undefined : Math.ceil((instances * percentage) / 100));
  if (minimum === undefined) return undefined;
  const minAvailable = Math.min(minimum, Math.max(0, instances - 1));
  if (minAvailable < minimum)
    findings.note(
      `sla.minAvailable is lowered from ${minimum} to ${minAvailable}, so that a drain can move an instance`,
    );
  return { minAvailable };
}

function updateOf(config: Fields, instances: number, findings: Findings): object {
  const strategy = config.at('update_strategy');
  const kind = strategy.text('type') ?? '';
  const sizes = strategy.numbers('batch_sizes').filter((size) => size >= 1);
  const batchSize = strategy.number('batch_size') ?? config.number('batch_size') ?? 1;
  const isPaused = strategy.isTrue('autopause_after_batch');
  const pulseSeconds = config.number('pulse_interval_secs');
  if (pulseSeconds !== undefined)
    findings.note(`pulses: give spec.update.pulse a new value every ${pulseSeconds} seconds`);
  const steps =
    sizes.length > 0 || isPaused
      ? stepsOf(sizes.length > 0 ? sizes : [batchSize], instances, isPaused)
      : [];
  if (steps.length > MAX_STEPS)
    findings.note(
      `update_strategy: only the first ${MAX_STEPS} batches are converted to update steps`,
    );
  return compact({
    batchSize: Math.max(batchSize, ...sizes),
    waitForBatch: config.isTrue('wait_for_batch_completion') || /Batch/.test(kind) || undefined,
    steps: steps.length === 0 ? undefined : steps.slice(0, MAX_STEPS),
    watchSeconds: config.number('watch_secs') ?? 45,
    maxPerInstanceFailures: config.number('max_per_shard_failures') ?? 0,
    maxFailedInstances: config.number('max_total_failures') ?? 0,
    rollbackOnFailure: config.flag('rollback_on_failure') !== false,
    pulseSeconds,
  });
}

/** Maximum number of update steps in a job. */
const MAX_STEPS = 20;

/**
 * Converts batch sizes to update steps; the last size repeats. The final batch completes the
 * update, so it needs no step.
 */
function stepsOf(sizes: readonly number[], instances: number, approval: boolean): object[] {
  const steps: object[] = [];
  let updated = 0;
  while (steps.length <= MAX_STEPS) {
    updated += sizes[Math.min(steps.length, sizes.length - 1)] ?? instances;
    if (updated >= instances) break;
    steps.push({ instances: updated, ...(approval ? { approval } : {}) });
  }
  return steps;
}

function constraintsOf(constraints: Fields, findings: Findings): readonly object[] {
  return Object.entries(constraints.asTexts()).flatMap(([name, text = '']): readonly object[] => {
    const attribute = name === 'host' ? 'hostname' : name;
    if (name === 'dedicated') {
      findings.note(
        `dedicated ${text}: give the agents an attribute and name it in spec.constraints`,
      );
      return [];
    }
    const limit = /^limit:(\d+)$/.exec(text)?.[1];
    if (limit !== undefined) return [{ attribute, operator: 'MaxPerValue', limit: Number(limit) }];
    const values = text.replace(/^!/, '').split(',');
    return [{ attribute, operator: text.startsWith('!') ? 'NotIn' : 'In', values }];
  });
}
