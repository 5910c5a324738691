import { ALERTS, LOST_AGENT, noteRest, type UnsupportedFields } from '../advice.ts';
import { Fields } from '../fields.ts';
import { cronLineOf } from '../schedule.ts';
import { type Choices, type Converted, compact, Findings, type JobManifest } from '../types.ts';
import { dashed, jobNameOf, type Port } from '../values.ts';
import { LOGIN } from './builtins.ts';
import { filledIn, loginNote, type Scope } from './lateNames.ts';
import { namedPortsOf } from './ports.ts';
import { templateOf } from './template.ts';
import { plainOf, type Struct } from './values.ts';

const KNOWN: UnsupportedFields = {
  advice: {
    contact: ALERTS,
    announce: 'only a ServiceJob supports service discovery',
    zk_path: 'clients find the job by its DNS name, not through ZooKeeper',
    partition_policy: LOST_AGENT,
    image_id: 'App Container images do not run on Kubernetes, so the image of --image is used',
    executor_config: 'programs start without an executor',
    metadata: 'use template.labels',
    enable_hooks: 'the command mezzo runs no hooks',
    logger: 'program output goes to the container log',
    min_consecutive_successes: 'one successful check marks a task healthy',
    expected_response_code: 'a status from 200 to 399 is healthy, any other is not',
  },
  quiet: `
    type name cluster production processes.resources primary_port portmap
    update_config sla_policy duration_secs
  `,
  defaults: {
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
  // Aurora removed this policy, and skipped the new run of jobs that still had it.
  RUN_OVERLAP: 'CancelNew',
};

/** Converts one job of an Aurora file, after the file's own `{{names}}` have been filled in. */
export function convertJob(struct: Struct, choices: Choices): Converted {
  const findings = new Findings();
  const plain = plainOf(struct);
  const ports = namedPortsOf(new Fields(plain), findings);
  const scope: Scope = { ports, role: choices.role, unbound: new Set(), findings };
  const job = new Fields(plain, (text) => filledIn(text, scope));
  const given = job.text('name') ?? '';
  const isService = job.isTrue('service');
  const kind: JobManifest['kind'] = job.has('cron_schedule')
    ? 'CronJob'
    : isService
      ? 'ServiceJob'
      : 'AdhocJob';
  const instances = job.number('instances') ?? 1;
  const tier = tierOf(job, findings);
  const common = {
    role: roleOf(job, choices, findings),
    instances,
    tier,
    priority: job.number('priority'),
    template: templateOf(job, scope, { choices, findings, tier }),
    constraints: constraintsOf(job.at('constraints'), findings),
  };
  const failures = job.number('max_task_failures') ?? 1;
  const ending = compact({ ...common, maxRetries: failures < 0 ? 1000 : failures - 1 });
  const specs = {
    ServiceJob: () => ({
      ...common,
      ...serviceOf(job, [...ports.values()], { instances, findings }),
    }),
    AdhocJob: () => ending,
    CronJob: () => ({
      schedule: cronLineOf(job.text('cron_schedule'), findings),
      timeZone: 'Etc/UTC',
      collisionPolicy: collisionPolicyOf(job, findings),
      catchUp: 'Skip',
      jobTemplate: { spec: ending },
    }),
  };
  const spec = compact(specs[kind]());
  const environment = dashed(job.text('environment') ?? '');
  const labels: { readonly [name: string]: string } = environment === '' ? {} : { environment };
  if (scope.unbound.size > 0) {
    const problem = `give values to these names with --bind NAME=VALUE: ${[...scope.unbound].join(', ')}`;
    return { source: given, problems: [problem], notes: [] };
  }
  noteRest([job], KNOWN, findings);
  return findings.of(given, {
    kind,
    metadata: compact({ name: jobNameOf(given, kind, findings), labels }),
    spec,
  });
}

function roleOf(job: Fields, { role = '*' }: Choices, findings: Findings): string {
  if (job.literal('role') === `{{${LOGIN}}}`) {
    findings.note(loginNote(role));
    return role;
  }
  return job.text('role') ?? role;
}

function collisionPolicyOf(job: Fields, findings: Findings): string | undefined {
  const policy = job.text('cron_collision_policy') ?? 'KILL_EXISTING';
  if (!Object.hasOwn(COLLISION, policy))
    findings.problem(
      `cron_collision_policy ${policy} is unknown: write KILL_EXISTING or CANCEL_NEW`,
    );
  return COLLISION[policy];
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
    batchSize: sizes.reduce((largest, size) => Math.max(largest, size), batchSize),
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
        `dedicated ${text}: give the nodes an attribute and name it in spec.constraints`,
      );
      return [];
    }
    const limit = /^limit:(\d+)$/.exec(text)?.[1];
    if (limit !== undefined) return [{ attribute, operator: 'MaxPerValue', limit: Number(limit) }];
    const values = text.replace(/^!/, '').split(',');
    return [{ attribute, operator: text.startsWith('!') ? 'NotIn' : 'In', values }];
  });
}
