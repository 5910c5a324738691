import { errorMessage } from '../../common/model/errorMessage.ts';
import { scheduledRunOf } from '../../common/schema/cronRun.ts';
import { effectOf, groupOf, MANIFEST_LIMITS } from '../../common/schema/http/whatIfKinds.ts';
import { isWorkload } from '../../common/schema/workloadKinds.ts';
import type { Cluster } from './cluster.ts';
import { type Call, listOf } from './command.ts';
import { templatesIn, tryWorkload, writtenName } from './guest/tryWorkload.ts';
import { isJob } from './job/findJob.ts';
import { sourceOf } from './manifests.ts';
import type { CronObject, KubeObject } from './objects.ts';

export interface Question {
  /** Name for messages. */
  readonly name: string;
  readonly job: KubeObject;
  readonly notes?: readonly string[];
}

/** A manifest as the operator needs it. */
export interface AskedManifest {
  /** The workloads, in the order of the manifest. */
  readonly questions: readonly Question[];
  /** The other objects that bear on scheduling. No Secret or ConfigMap is among them. */
  readonly objects: readonly KubeObject[];
  /** The namespaces that the manifest would create. */
  readonly newNamespaces: ReadonlySet<string>;
}

const isOfMezzo = ({ apiVersion }: KubeObject): boolean =>
  apiVersion?.startsWith('mezzo.dev/') === true;

const isCron = (object: KubeObject): object is CronObject =>
  object.kind === 'CronJob' && isOfMezzo(object);

export const asksAbout = (object: KubeObject): boolean =>
  isOfMezzo(object) ? isCron(object) || isJob(object) : isWorkload(object);

/**
 * Returns the jobs to evaluate for a manifest. A job is evaluated as it is. A CronJob is evaluated
 * as a run that starts at `now`. Exposed for tests.
 */
export const questionsOf = (objects: readonly KubeObject[], now: Date): readonly Question[] =>
  objects.flatMap((object): readonly Question[] => {
    const { name } = object.metadata;
    if (isCron(object))
      return [{ name: `a run of ${name}`, job: scheduledRunOf(object, now.getTime()) }];
    return isJob(object) ? [{ name, job: object }] : [];
  });

/** Gives each object the defaults of the cluster, by dry runs as the user. */
export async function gatherManifest(
  call: Call,
  written: readonly KubeObject[],
): Promise<AskedManifest> {
  const { cluster, options, now } = call;
  const source = sourceOf(options);
  const current = await cluster.namespace();
  // Published manifests often name a namespace that the cluster lacks, so `-n` replaces it.
  const namespaceOf = (object: KubeObject): string =>
    options['namespace'] && !isOfMezzo(object) ? current : (object.metadata.namespace ?? current);
  const keyOf = (object: KubeObject): unknown =>
    object.metadata.name
      ? [groupOf(object), object.kind, namespaceOf(object), object.metadata.name].join('/')
      : object;
  // Of two versions of one object, `kubectl apply` leaves the later.
  const applied = [...new Map(written.map((object) => [keyOf(object), object])).values()];
  checkBounds(applied, namespaceOf);
  const newNamespaces = await findNewNamespaces(cluster, applied);
  const isUntried = (object: KubeObject): boolean =>
    newNamespaces.has(namespaceOf(object)) && (isJob(object) || isCron(object));
  const own = written.filter((object) => isOfMezzo(object) && !isUntried(object));
  // This dry run fails if the user may not create the objects.
  const tried = own.length === 0 ? [] : await tryOut(cluster, listOf(own), source);
  const [questions, objects] = [[] as Question[], [] as KubeObject[]];
  for (const each of applied) {
    const namespace = namespaceOf(each);
    const placed = { ...each, metadata: { ...each.metadata, name: writtenName(each), namespace } };
    const object = tried[own.indexOf(each)] ?? placed;
    const notes = newNamespaces.has(namespace) ? [asWritten(namespace)] : undefined;
    if (notes && !isOfMezzo(each) && isWorkload(each))
      await checkFields(
        cluster,
        { ...placed, metadata: { ...placed.metadata, namespace: current } },
        source,
      );
    if (isOfMezzo(each))
      questions.push(
        ...questionsOf([object], now).map((one) => ({ ...one, ...(notes && { notes }) })),
      );
    if (!isOfMezzo(each) && isWorkload(each))
      questions.push(
        await workloadQuestion(cluster.in(namespace), each, { source, untried: notes }),
      );
    else if (effectOf(each) !== undefined) objects.push(await withDefaults(cluster, object));
    else if (!isOfMezzo(each) && templatesIn(each).length > 0) objects.push(headOf(placed));
  }
  return { questions, objects, newNamespaces };
}

/** The operator would refuse the manifest too, but only after the dry runs, each of which starts kubectl. */
function checkBounds(all: readonly KubeObject[], namespaceOf: (object: KubeObject) => string) {
  const workloads = all.filter(asksAbout);
  const size: Record<string, number> = {
    workloads: workloads.length,
    objects: all.filter((object) => !asksAbout(object) && effectOf(object) !== undefined).length,
    namespaces: new Set(workloads.map(namespaceOf)).size,
    bytes: Buffer.byteLength(JSON.stringify(workloads)),
  } satisfies Record<keyof typeof MANIFEST_LIMITS, number>;
  for (const [what, most] of Object.entries(MANIFEST_LIMITS))
    if ((size[what] ?? 0) > most)
      throw new Error(`the manifest has over ${most} ${what}; ask about a part of the manifest`);
}

const tryOut = (cluster: Cluster, object: object, source?: string) =>
  cluster.tryOut({ file: '-', text: JSON.stringify(object), ...(source && { source }) });

/**
 * An object of a new namespace has no dry run of its own. One in another namespace still shows
 * whether the API server can read its fields. Its other refusals may be due to that namespace.
 */
async function checkFields(cluster: Cluster, object: KubeObject, source: string): Promise<void> {
  await tryOut(cluster, object, source).catch((error: unknown) => {
    if (errorMessage(error).includes('cannot be handled as a')) throw error;
  });
}

const asWritten = (namespace: string): string =>
  `it is evaluated as written, without the cluster's defaults and checks, because namespace ${namespace} does not exist yet`;

/** A user who may not read a Namespace cannot be about to create it. */
async function findNewNamespaces(cluster: Cluster, written: readonly KubeObject[]) {
  const names = new Set<string>();
  for (const { kind, apiVersion, metadata } of written)
    if (kind === 'Namespace' && apiVersion === 'v1') {
      const found = await cluster.find(`namespace/${metadata.name}`).catch(() => undefined);
      if (found?.length === 0) names.add(metadata.name);
    }
  return names;
}

async function workloadQuestion(
  cluster: Cluster,
  written: KubeObject,
  { source, untried }: { readonly source: string; readonly untried: readonly string[] | undefined },
): Promise<Question> {
  const name = `${written.kind.toLowerCase()}/${writtenName(written)}`;
  const { object: job, notes } = await tryWorkload(cluster, written, {
    source,
    namespaceExists: untried === undefined,
  });
  return { name: job.kind === 'CronJob' ? `a run of ${name}` : name, job, notes: untried ?? notes };
}

/** The operator reads only the names of the objects that it does not take into account. */
const headOf = ({ apiVersion = 'v1', kind, metadata: { name, namespace } }: KubeObject) => ({
  apiVersion,
  kind,
  metadata: { name, ...(namespace !== undefined && { namespace }) },
});

/**
 * A dry run shows which labels a Namespace would lose, and whether a budget would change. If the
 * user may not make it, the object counts as written.
 */
async function withDefaults(cluster: Cluster, object: KubeObject): Promise<KubeObject> {
  if (isOfMezzo(object)) return object;
  const { uid: _uid, resourceVersion: _version, ...metadata } = object.metadata;
  const written = { ...object, metadata };
  if (!['Namespace', 'PodDisruptionBudget'].includes(object.kind))
    return effectOf(object) === 'counted' ? written : headOf(written);
  const [tried = written] = await tryOut(cluster, written).catch(() => []);
  return tried;
}
