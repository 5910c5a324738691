import { LABEL } from '../labels.ts';
import { ok, type Result, refuse } from '../result.ts';
import { parseTime } from '../timestamps.ts';
import { copyJob, withImages, without } from './copyJob.ts';
import { DEFAULT_TTL, expiryAfter } from './lifetime.ts';
import { PARAMETERS_NAME, withStagePrefix } from './names.ts';
import { containersIn, podFieldsOf, type Reference, referencesIn } from './references.ts';
import type { JobManifest, Manifest, ServiceManifest, StageManifest, Texts } from './types.ts';

/** A base as the user sees it. In a chain, each name has the object of the nearest stage. */
export interface Base {
  readonly stage: StageManifest;
  readonly jobs: readonly JobManifest[];
  readonly services: readonly ServiceManifest[];
}

export interface StageRequest {
  readonly name: string;
  /** The user who gets a new namespace. If undefined, the namespace `name` exists. */
  readonly owner: string | undefined;
  readonly role?: string | undefined;
  readonly ttl?: string | undefined;
  readonly parameters?: Texts;
  /** Images by `JOB` or `JOB/CONTAINER`. These jobs are copied. */
  readonly images?: Texts;
  /** Further jobs to copy. */
  readonly copies?: readonly string[];
  readonly secrets?: readonly string[];
}

/** A ConfigMap or Secret, and the namespace of the original. */
export type Input = Omit<Reference, 'keys'> & { readonly namespace: string | undefined };

export interface StagePlan {
  readonly stage: StageManifest;
  readonly inputs: readonly Input[];
  /** Secrets that the copies read, and that the user did not name. */
  readonly withheld: readonly Input[];
  /** Service accounts and Services. */
  readonly others: readonly Manifest[];
  readonly jobs: readonly { readonly job: JobManifest; readonly images: Texts }[];
  /** Names of the copied Services and ServiceJobs. */
  readonly names: readonly string[];
  readonly notes: readonly string[];
}

export interface Situation {
  readonly base: Base | undefined;
  /** The stage, if the request is repeated. */
  readonly existing?: StageManifest | undefined;
  readonly nowMs: number;
}

const NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
/** Every stage has its own ConfigMaps of these names. */
const PROVIDED = [PARAMETERS_NAME, 'kube-root-ca.crt'];
const MAX_LISTED = 20;

export const stageNameOf = ({ name, owner }: StageRequest): string =>
  owner === undefined ? name : withStagePrefix(name);

const nameOf = ({ metadata }: Manifest): string => metadata.name;
const unique = (names: readonly string[]): string[] => [...new Set(names)];
const requestedJobs = ({ images = {}, copies = [] }: StageRequest): readonly string[] => [
  ...Object.keys(images).map((key) => key.replace(/\/.*/, '')),
  ...copies,
];

/** Decides everything that the command and the console write for a stage. */
export function planStage(request: StageRequest, situation: Situation): Result<StagePlan, string> {
  const { base, existing, nowMs } = situation;
  const requested = requestedJobs(request);
  const originals = (base?.jobs ?? []).filter((job) => requested.includes(nameOf(job)));
  const fault = stageFault(request, situation) ?? jobsFault(request, base);
  if (fault !== undefined) return refuse(fault);
  const role = request.role ?? existing?.spec.role ?? proposedRole(base?.stage);
  if (role === undefined && (request.owner !== undefined || originals.length > 0))
    return refuse('name the role that pays for the stage (--role)');
  const expiry =
    request.ttl === undefined && existing
      ? ok(existing.spec.expiresAt)
      : expiryAfter(request.ttl ?? (base ? DEFAULT_TTL : 'never'), nowMs);
  if (!expiry.ok) return expiry;
  const copies = planCopies(request, originals, { role: role ?? '', base });
  const spec = {
    base: base && nameOf(base.stage),
    owner: request.owner,
    role,
    expiresAt: expiry.value,
    parameters: request.parameters,
    // Until the copies exist, their names must not lead to the base.
    overrides: unique([...(existing?.spec.overrides ?? []), ...copies.names]),
  };
  const metadata = { name: stageNameOf(request) };
  return ok({
    ...copies,
    notes: [...copies.notes, ...notesAboutChanges(request, existing)],
    stage: { apiVersion: 'mezzo.dev/v1alpha1', kind: 'Stage', metadata, spec },
  });
}

/** Names the changes of a repeated request that do not reach what already runs. */
function notesAboutChanges(
  { parameters = {}, role }: StageRequest,
  existing: StageManifest | undefined,
): readonly string[] {
  if (!existing?.status?.services) return [];
  const { spec } = existing;
  const changed = Object.keys(parameters).filter(
    (key) => parameters[key] !== spec.parameters?.[key],
  );
  const notes: string[] = [];
  if (changed.length > 0)
    notes.push(
      `running tasks keep their value of ${changed.join(', ')} until \`mezzo job restart JOB -n ${nameOf(existing)}\``,
    );
  if (role !== undefined && role !== spec.role)
    notes.push('existing jobs keep their role; delete a copy and repeat the command to change it');
  return notes;
}

export const proposedRole = (base: StageManifest | undefined): string | undefined =>
  base?.spec.defaultRole ?? base?.spec.role;

function stageFault(
  request: StageRequest,
  { base, existing, nowMs }: Situation,
): string | undefined {
  const name = stageNameOf(request);
  if (!NAME.test(name))
    return `"${name}" cannot name a namespace; use at most 63 lower-case letters, digits and dashes`;
  const baseName = base && nameOf(base.stage);
  const { expiresAt = '' } = base?.stage.spec ?? {};
  if (parseTime(expiresAt) <= nowMs)
    return `the base ${baseName} expired at ${expiresAt}; extend it, or choose another base`;
  if (existing === undefined) return undefined;
  const { owner, base: former } = existing.spec;
  if (owner !== request.owner)
    return `${name} exists and belongs to ${owner ?? 'the users of its namespace'}; choose another name`;
  if (former !== undefined && baseName === undefined)
    return `${name} exists with the base ${former}; add --from ${former} to change that stage`;
  return former === baseName
    ? undefined
    : `${name} exists with ${former ? `the base ${former}` : 'no base'}; choose another name, or change its spec.base`;
}

function jobsFault(request: StageRequest, base: Base | undefined): string | undefined {
  const requested = requestedJobs(request);
  if (base === undefined)
    return requested.length > 0 || request.secrets?.length
      ? 'name the base to copy from (--from)'
      : undefined;
  const known = unique(base.jobs.map(nameOf)).toSorted();
  const unknown = requested.find((name) => !known.includes(name));
  if (unknown !== undefined)
    return `the base ${nameOf(base.stage)} has no job ${unknown}; it has ${known.slice(0, MAX_LISTED).join(', ') || 'none'}${known.length > MAX_LISTED ? ' and more' : ''}`;
  return base.jobs.map((job) => imagesFault(job, imagesFor(job, request))).find(Boolean);
}

function imagesFault(job: JobManifest, images: Texts): string | undefined {
  const pod = podFieldsOf(job.spec);
  const names = containersIn(pod).flatMap(({ name }) => name ?? []);
  const hasSeveral = (pod.containers ?? []).length > 1;
  for (const [container, image] of Object.entries(images)) {
    if (!/^\S+$/.test(image))
      return `"${image}" is not an image for ${nameOf(job)}; write it like shop/cart:1.2`;
    if (container === '' ? !hasSeveral : names.includes(container)) continue;
    return names.length === 0
      ? `${nameOf(job)} has no named containers; write ${nameOf(job)}=IMAGE`
      : `write ${nameOf(job)}/CONTAINER=IMAGE; the job has the containers ${names.join(', ')}`;
  }
  return undefined;
}

const imagesFor = (job: JobManifest, { images = {} }: StageRequest): Texts =>
  Object.fromEntries(
    Object.entries(images)
      .filter(([key]) => `${key}/`.startsWith(`${nameOf(job)}/`))
      .map(([key, image]) => [key.slice(nameOf(job).length + 1), image]),
  );

/** Copies have no labels or annotations, by which Helm or Argo CD would take them for their own. */
function planCopies(
  request: StageRequest,
  originals: readonly JobManifest[],
  { role, base }: { readonly role: string; readonly base: Base | undefined },
): Omit<StagePlan, 'stage'> {
  const jobs = originals.map((original) => {
    const {
      apiVersion,
      kind,
      metadata: { name },
    } = original;
    const images = imagesFor(original, request);
    const [spec, ...notes] = copyJob(withImages(original.spec, images), { role, jobs: originals });
    const all = [...notes, ...notesAbout(original)].map((note) => `${name} ${note}`);
    return { job: { apiVersion, kind, metadata: { name }, spec }, images, notes: all };
  });
  const accounts = unique(
    originals.flatMap(({ spec }) => podFieldsOf(spec).serviceAccountName || []),
  ).filter((name) => name !== 'default');
  const services = (base?.services ?? [])
    .filter((service) => originals.some((job) => selects(service, job)))
    .map(copyService);
  return {
    ...planInputs(request, originals, base),
    jobs,
    others: [
      ...accounts.map(
        (name): Manifest => ({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } }),
      ),
      ...services,
    ],
    names: unique(
      [...originals.filter(({ kind }) => kind === 'ServiceJob'), ...services].map(nameOf),
    ),
    notes: unique([
      ...jobs.flatMap(({ notes }) => notes),
      ...accounts.map(
        (name) => `the service account ${name} does not get the permissions of the original`,
      ),
    ]),
  };
}

function notesAbout({ kind, status }: JobManifest): readonly string[] {
  if (kind === 'AdhocJob') return ['is an AdhocJob, so its copy runs once'];
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'False'
    ? [`is not ready in the base (${ready.reason}); the copy has the template in its spec`]
    : [];
}

function planInputs(
  { secrets = [] }: StageRequest,
  originals: readonly JobManifest[],
  base: Base | undefined,
): Pick<StagePlan, 'inputs' | 'withheld'> {
  const byName = new Map<string, Input>();
  for (const {
    spec,
    metadata: { namespace },
  } of originals)
    for (const { kind, name, isOptional } of referencesIn(spec))
      if (byName.get(`${kind}/${name}`)?.isOptional !== false)
        byName.set(`${kind}/${name}`, { kind, name, namespace, isOptional });
  const read = [...byName.values()];
  const named = unique(secrets).map((name): Input => {
    const namespace = byName.get(`Secret/${name}`)?.namespace ?? base?.stage.metadata.name;
    return { kind: 'Secret', name, namespace, isOptional: false };
  });
  return {
    inputs: [
      ...read.filter(({ kind, name }) => kind === 'ConfigMap' && !PROVIDED.includes(name)),
      ...named,
    ],
    withheld: read.filter(({ kind, name }) => kind === 'Secret' && !secrets.includes(name)),
  };
}

/** True for a hand-written Service in front of the job. Its alias would lead to the original. */
function selects({ spec: { selector = {} } }: ServiceManifest, job: JobManifest): boolean {
  const { template, podTemplate } = job.spec;
  const labels: Texts = {
    ...(template ?? podTemplate?.metadata)?.labels,
    [LABEL.job]: nameOf(job),
    [LABEL.jobKind]: job.kind,
  };
  const terms = Object.entries(selector);
  return (
    job.kind === 'ServiceJob' &&
    terms.length > 0 &&
    terms.every(([key, value]) => labels[key] === value)
  );
}

function copyService({ apiVersion, kind, metadata: { name }, spec }: ServiceManifest) {
  const { selector, publishNotReadyAddresses, sessionAffinity } = spec;
  const ports = spec.ports?.map((port) => without(port, 'nodePort'));
  const clusterIP = spec.clusterIP === 'None' ? 'None' : undefined;
  return {
    apiVersion,
    kind,
    metadata: { name },
    spec: { selector, ports, clusterIP, publishNotReadyAddresses, sessionAffinity },
  };
}
