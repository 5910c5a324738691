import { noteRest, type UnsupportedFields } from './advice.ts';
import { Fields, isObject } from './fields.ts';
import { takeKueueKeys } from './kueueKeys.ts';
import { podTemplateOf } from './podTemplate.ts';
import { batchSizeOf, maxSurgeOf } from './rollingUpdate.ts';
import { cronLineOf, timeZoneOf } from './schedule.ts';
import { statefulSpec, stepsToReplace } from './statefulSet.ts';
import { type Choices, type Converted, compact, Findings, type JobManifest } from './types.ts';
import { jobNameOf } from './values.ts';

type Spec = JobManifest['spec'];
/** The user's choices, and what the object's metadata adds to them. */
type Given = Choices & { readonly name: string; readonly maxRunSeconds: number | undefined };
type Convert = (spec: Fields, given: Given, findings: Findings) => Spec;

/** Kinds that become jobs; every other object stays as it is. */
const CONVERT = {
  Deployment: { kind: 'ServiceJob', specOf: serviceSpec },
  StatefulSet: { kind: 'ServiceJob', specOf: statefulSpec },
  Job: { kind: 'AdhocJob', specOf: adhocSpec },
  CronJob: { kind: 'CronJob', specOf: cronSpec },
} as const satisfies {
  readonly [kind: string]: { readonly kind: JobManifest['kind']; readonly specOf: Convert };
};

const KNOWN: UnsupportedFields = {
  advice: {
    ownerReferences: 'the owning object may recreate this one: change the owner as well',
    podFailurePolicy: 'every failure counts, up to spec.maxRetries',
    successPolicy: 'a job succeeds only when all its instances have succeeded',
  },
  quiet: `
    apiVersion status uid resourceVersion generation creationTimestamp managedFields selfLink
    finalizers selector manualSelector revisionHistoryLimit podReplacementPolicy
    jobTemplate.metadata.name
  `,
};

/** Matches annotations written by Kubernetes or Helm, which are meaningless on the new job. */
const SYSTEM_ANNOTATION = /^([a-z]+\.)?kubernetes\.io\/|helm\.sh\//;

const isConverted = (kind: string): kind is keyof typeof CONVERT => Object.hasOwn(CONVERT, kind);

/** Converts the workloads of a manifest, keeping each whole Pod template. */
export function importKubernetes(
  documents: readonly unknown[],
  choices: Choices,
): readonly Converted[] {
  const objects = documents.filter(isObject).map((object) => new Fields(object));
  if (objects.length === 0) throw new Error('it contains no Kubernetes object');
  const isJob = (object: Fields): boolean => isConverted(object.text('kind') ?? '');
  if (!objects.some(isJob))
    throw new Error(
      'there is no Deployment, StatefulSet, Job or CronJob in the input; other kinds are not imported',
    );
  return objects.map((object) =>
    isJob(object)
      ? convert(object, choices)
      : { source: sourceOf(object), problems: [], notes: [] },
  );
}

const sourceOf = (object: Fields): string =>
  `${object.text('kind')} ${object.at('metadata').text('name')}`;

function convert(written: Fields, choices: Choices): Converted {
  const findings = new Findings();
  const { rest, maxRunSeconds } = takeKueueKeys(written.all(), findings);
  const object = new Fields(rest);
  const old = object.text('kind') as keyof typeof CONVERT;
  const { kind, specOf } = CONVERT[old];
  const metadata = object.at('metadata');
  const isHelm = metadata.at('labels').text('app.kubernetes.io/managed-by') === 'Helm';
  const name = metadata.text('name') ?? '';
  if (isHelm)
    findings.note(`Helm puts the ${old} back at its next upgrade: take it out of the chart`);
  const namespace = metadata.text('namespace');
  if (namespace?.startsWith('kube-') === true)
    findings.problem(
      `Mezzo runs nothing in kube-* namespaces: do not import this object, or change its namespace from ${namespace} in the file`,
    );
  const annotations = Object.keys(metadata.at('annotations').all());
  const others = annotations.filter((annotation) => !SYSTEM_ANNOTATION.test(annotation));
  if (others.length > 0) findings.note(`annotations are left out: ${others.join(', ')}`);
  const spec = compact(specOf(object.at('spec'), { ...choices, name, maxRunSeconds }, findings));
  const labels = ownLabels(metadata);
  noteRest([object], KNOWN, findings);
  const jobName = jobNameOf(name, kind, findings);
  const isStateful = old === 'StatefulSet';
  if (isStateful && jobName !== name)
    findings.problem(
      `the job would be named ${jobName}, so it would not have the claims and DNS names of ${name}: rename the StatefulSet in the file, and bind its volumes to claims with the new name`,
    );
  const converted = findings.of(sourceOf(object), {
    kind,
    metadata: compact({ name: jobName, namespace, labels }),
    spec,
  });
  return isStateful
    ? { ...converted, steps: stepsToReplace(object) }
    : { ...converted, replaces: `${old.toLowerCase()}/${name}` };
}

/** Returns the labels, except the labels that Helm uses to recognize its objects. */
const ownLabels = (metadata: Fields): { readonly [name: string]: string } =>
  Object.fromEntries(
    Object.entries(metadata.at('labels').asTexts()).filter(
      (label): label is [string, string] =>
        label[1] !== undefined && !/managed-by$|^helm\.sh\//.test(label[0]),
    ),
  );

function serviceSpec(spec: Fields, { role }: Choices, findings: Findings): Spec {
  const instances = spec.number('replicas') ?? 1;
  return {
    role,
    instances,
    podTemplate: podTemplateOf(spec.at('template'), findings),
    update: compact({
      ...strategyOf(spec.at('strategy'), instances, findings),
      watchSeconds: spec.number('minReadySeconds'),
      progressDeadlineSeconds: spec.number('progressDeadlineSeconds'),
      paused: spec.isTrue('paused') ? true : undefined,
    }),
  };
}

/**
 * Converts a Deployment strategy into a batch size (instances replaced at a time) and a surge
 * (extra instances allowed).
 */
function strategyOf(strategy: Fields, instances: number, findings: Findings): object {
  if (strategy.text('type') === 'Recreate') {
    findings.note(
      'strategy Recreate: an update stops all instances together, but each new one starts as soon as its own predecessor has ended, so two versions may run side by side; if they must not, scale to 0 before you change the template',
    );
    return { batchSize: Math.max(1, instances), maxSurge: 0 };
  }
  const rolling = strategy.at('rollingUpdate');
  return { batchSize: batchSizeOf(rolling, instances), maxSurge: maxSurgeOf(rolling, instances) };
}

/** The `backoffLimit` that Kubernetes fills in beside `backoffLimitPerIndex`. */
const MAX_INT32 = 2 ** 31 - 1;

function adhocSpec(spec: Fields, { role, maxRunSeconds }: Given, findings: Findings): Spec {
  if (spec.isTrue('suspend'))
    findings.note('it was suspended; the new job starts when it is applied');
  if (spec.text('completionMode') === 'Indexed')
    findings.note('its Pods read their number from MEZZO_INSTANCE, not JOB_COMPLETION_INDEX');
  const [perIndexLimit, totalLimit] = [
    spec.number('backoffLimitPerIndex'),
    spec.number('backoffLimit'),
  ];
  const [completions, parallelism] = [spec.number('completions'), spec.number('parallelism')];
  const instances = completions ?? parallelism;
  const hasSeveral = (instances ?? 1) > 1;
  if (hasSeveral && completions === undefined)
    findings.note(
      'every instance must succeed; without completions, Kubernetes needed one successful Pod',
    );
  if (hasSeveral && perIndexLimit === undefined && totalLimit !== 0)
    findings.note(
      'maxRetries counts for each instance; backoffLimit counted for all Pods together',
    );
  if (perIndexLimit !== undefined && (totalLimit ?? MAX_INT32) < MAX_INT32)
    findings.note(
      'backoffLimit is left out: maxRetries is backoffLimitPerIndex, for each instance',
    );
  const limits = [spec.number('activeDeadlineSeconds'), maxRunSeconds].flatMap((one) => one ?? []);
  return {
    role,
    instances,
    // By default a Job runs one Pod at a time, and an AdhocJob all its instances.
    parallelism: parallelism ?? (hasSeveral ? 1 : undefined),
    maxRetries: perIndexLimit ?? totalLimit ?? 6,
    maxRunSeconds: limits.length === 0 ? undefined : Math.min(...limits),
    ttlSecondsAfterFinished: spec.number('ttlSecondsAfterFinished'),
    podTemplate: podTemplateOf(spec.at('template'), findings),
  };
}

const COLLISION: { readonly [policy: string]: string } = {
  Allow: 'Allow',
  Forbid: 'CancelNew',
  Replace: 'KillExisting',
};

function cronSpec(spec: Fields, choices: Given, findings: Findings): Spec {
  const [, zone, schedule] =
    /^\s*(?:(?:CRON_)?TZ=(\S+)\s+)?(.*)$/.exec(spec.text('schedule') ?? '') ?? [];
  const timeZone = timeZoneOf(spec.text('timeZone') ?? zone, findings);
  if (timeZone === undefined)
    findings.note('it has no time zone: the schedule uses UTC; set spec.timeZone to change that');
  const template = spec.at('jobTemplate');
  return {
    schedule: cronLineOf(schedule, findings),
    timeZone,
    collisionPolicy: COLLISION[spec.text('concurrencyPolicy') ?? 'Allow'],
    startingDeadlineSeconds: spec.number('startingDeadlineSeconds'),
    suspend: spec.isTrue('suspend') ? true : undefined,
    historyLimits: compact({
      succeeded: spec.number('successfulJobsHistoryLimit'),
      failed: spec.number('failedJobsHistoryLimit') ?? 1,
    }),
    jobTemplate: compact({
      labels: ownLabels(template.at('metadata')),
      spec: compact(adhocSpec(template.at('spec'), choices, findings)),
    }),
  };
}
