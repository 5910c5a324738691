/** The order of the requests for a stage. The command and the console each supply a `StageApi`. */
import { errorMessage } from '../errorMessage.ts';
import { equalJson } from '../hash.ts';
import { withImages } from './copyJob.ts';
import { withStagePrefix } from './names.ts';
import type { Base, Input, StagePlan } from './planStage.ts';
import {
  JOB_KINDS,
  type JobManifest,
  type Manifest,
  type Place,
  type ServiceManifest,
  type StageApi,
  type StageManifest,
  type Texts,
} from './types.ts';

const placeOf = ({ kind, metadata: { name, namespace } }: Manifest): Place => ({
  kind,
  name,
  namespace,
});

export const readStage = async (api: StageApi, name: string) =>
  (await api.find({ kind: 'Stage', name })) as StageManifest | undefined;

/** Finds a stage by its name, with or without the prefix. Errors: there is none. */
export async function findStage(api: StageApi, name: string, advice = ''): Promise<StageManifest> {
  const stage = (await readStage(api, name)) ?? (await readStage(api, withStagePrefix(name)));
  if (stage === undefined)
    throw new Error(`there is no stage ${name}; \`mezzo stage list\` shows all${advice}`);
  return stage;
}

/** Replaces a refusal for lack of permission, whose general advice does not fit stages. */
const ifForbidden =
  (message: string) =>
  (error: unknown): never => {
    throw /is forbidden: User/.test(errorMessage(error))
      ? new Error(message, { cause: error })
      : error;
  };

/** Reads the jobs and Services of a stage and its bases, except runs and generated Services. */
export async function readBase(api: StageApi, name: string): Promise<Base> {
  const stage = await findStage(
    api,
    name,
    `, and \`mezzo stage create ${name} --existing\` shares a namespace of that name`,
  );
  const visited = new Set<string>();
  const nearest = new Map<string, Manifest>();
  let next: StageManifest | undefined = stage;
  while (next !== undefined && !visited.has(next.metadata.name)) {
    const namespace = next.metadata.name;
    visited.add(namespace);
    const refusal = `you may not read the jobs and Services of the base ${namespace}; ask an administrator for the ClusterRole view in that namespace`;
    const objects = await api
      .list([...JOB_KINDS, 'Service'], namespace)
      .catch(ifForbidden(refusal));
    for (const object of objects) {
      const key = `${object.kind}/${object.metadata.name}`;
      if (!isGenerated(object) && !nearest.has(key)) nearest.set(key, object);
    }
    next = next.spec.base === undefined ? undefined : await readStage(api, next.spec.base);
  }
  const all = [...nearest.values()];
  return {
    stage,
    jobs: all.filter(({ kind }) => kind !== 'Service') as JobManifest[],
    services: all.filter(({ kind }) => kind === 'Service') as ServiceManifest[],
  };
}

const isGenerated = ({ kind, metadata: { ownerReferences = [] } }: Manifest): boolean =>
  ownerReferences.some(
    (owner) => owner.kind === 'CronJob' || (kind === 'Service' && owner.controller),
  );

/** Returns the Ready condition if it describes the current spec. */
export const readyOf = ({ metadata, status }: StageManifest) =>
  status?.observedGeneration === metadata.generation
    ? status?.conditions?.find(({ type }) => type === 'Ready')
    : undefined;

export const stageMessage = (stage: StageManifest): string =>
  readyOf(stage)?.message ?? 'the operator has not seen the latest change yet';

/** Returns why the stage is not ready, and the announcement of its expiry. */
export const stageWarnings = (stage: StageManifest): readonly string[] =>
  [
    ...(readyOf(stage)?.status === 'True' ? [] : [stageMessage(stage)]),
    ...(stage.status?.conditions ?? [])
      .filter(({ type }) => type === 'Expiring')
      .map(({ message }) => message),
  ].map((message) => `${stage.metadata.name}: ${message}`);

/** The reasons that can end without a change by the user. */
const PASSING = ['Ready', 'NamespaceTerminating', 'OverrideMissing', 'JobsNotReady'];

/** The role of a job cannot be changed, so no copy is created with a role that does not fit. */
const ROLE_FAULTS = ['RoleNotFound', 'NamespaceNotAllowed', 'NameReserved'];

/** Polls until `isDone`, a lasting fault or the timeout, and returns the last state. */
export async function awaitStage(
  api: StageApi,
  name: string,
  isDone: (stage: StageManifest) => boolean | Promise<boolean>,
): Promise<StageManifest> {
  for (;;) {
    const stage = await readStage(api, name);
    if (stage === undefined) throw new Error(`${name} has expired or was deleted`);
    const reason = readyOf(stage)?.reason;
    if (reason !== undefined && ((await isDone(stage)) || !PASSING.includes(reason))) return stage;
    if (!(await api.pause())) return stage;
  }
}

/**
 * Writes the Stage, waits for its namespace, and creates the copies. Returns a line for each copy.
 * Guarantees: nothing is written unless all inputs are readable. The Stage comes first and owns the
 * copies, so they expire even after an interruption. A repetition completes the work; it changes
 * only the requested images in existing objects, and in an existing namespace only in copies.
 */
export async function createStage(api: StageApi, plan: StagePlan): Promise<readonly string[]> {
  const inputs: Manifest[] = [];
  for (const input of plan.inputs) inputs.push(...(await readInput(api, input)));
  const {
    spec,
    metadata: { name },
  } = plan.stage;
  if (!(await api.create(plan.stage)))
    await api.patch(placeOf(plan.stage), { spec: { ...spec, expiresAt: spec.expiresAt ?? null } });
  try {
    const stage = await awaitStage(api, name, isProvisioned);
    if (ROLE_FAULTS.includes(readyOf(stage)?.reason ?? ''))
      throw new Error(`${stageMessage(stage)} (--role sets spec.role)`);
    if (!isProvisioned(stage)) throw new Error(stageMessage(stage));
    const lines: string[] = [];
    for (const object of [...inputs, ...plan.others])
      lines.push(await createCopy(api, stage, object));
    for (const { job, images } of plan.jobs) lines.push(await createCopy(api, stage, job, images));
    // From now on the copies hold their names, so deleting one restores its alias.
    const overrides = stage.spec.overrides?.filter((entry) => !plan.names.includes(entry));
    await api.patch(placeOf(stage), { spec: { overrides: overrides?.length ? overrides : null } });
    return lines;
  } catch (error) {
    throw new Error(
      `${errorMessage(error)}\n${name} is incomplete: create it again to complete it, or delete it`,
      { cause: error },
    );
  }
}

const isProvisioned = (stage: StageManifest): boolean =>
  readyOf(stage) !== undefined && stage.status?.provisioned === true;

async function readInput(api: StageApi, input: Input): Promise<readonly Manifest[]> {
  const { kind, name, namespace, isOptional } = input;
  const alternative =
    kind === 'Secret' ? `, or leave out --secret ${name} and create your own` : '';
  const refusal = `you may not read the ${kind} ${name} in namespace ${namespace}; ask an administrator for the permission${alternative}`;
  const found = await api.find(input).catch(ifForbidden(refusal));
  if (found === undefined && isOptional) return [];
  if (found === undefined)
    throw new Error(
      `the ${kind} ${name} cannot be copied, because namespace ${namespace} has none of that name`,
    );
  if ('type' in found && found.type === 'kubernetes.io/service-account-token')
    throw new Error(`the Secret ${name} is the token of a service account, and cannot be copied`);
  return [{ ...found, metadata: { name } }];
}

async function createCopy(
  api: StageApi,
  stage: StageManifest,
  object: Manifest,
  images: Texts = {},
): Promise<string> {
  const {
    apiVersion,
    kind,
    metadata: { name: namespace, uid },
  } = stage;
  const { name } = object.metadata;
  const ownerReferences = [{ apiVersion, kind, name: namespace, uid }];
  const copy = { ...object, metadata: { name, namespace, ownerReferences } };
  const title = `${object.kind} ${name}`;
  if (await api.create(copy)) return `${title} is created`;
  const found =
    Object.keys(images).length === 0
      ? undefined
      : ((await api.find(placeOf(copy))) as JobManifest | undefined);
  const spec = found && withImages(found.spec, images);
  if (spec === undefined || equalJson(spec, found?.spec))
    return `${title} exists, and is unchanged`;
  const isCopy = found?.metadata.ownerReferences?.some((owner) => owner.kind === kind) === true;
  // The change would outlast the stage.
  if (!isCopy && stage.spec.owner === undefined)
    throw new Error(
      `${title} in namespace ${namespace} is not a copy of the stage, so it keeps its image; change that job yourself, and leave out its --set`,
    );
  const { template, podTemplate, jobTemplate } = spec;
  await api.patch(placeOf(copy), { spec: { template, podTemplate, jobTemplate } });
  return `${title} gets the new image`;
}
