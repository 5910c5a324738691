import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { applyText, type Kubectl, UNCHECKED } from '../kubectl.ts';
import { REPOSITORY } from '../support/paths.ts';
import { waitForStart } from '../support/waitForStart.ts';

const CRDS = join(REPOSITORY, 'crds');
/** Objects that the chart installs besides the CRDs. */
const FRACTIONS = join(REPOSITORY, 'charts', 'mezzo', 'files', 'fractions.yaml');
const EXAMPLES = join(REPOSITORY, 'local-cluster', 'examples');
export const OPERATOR_NAMESPACE = 'mezzo-system';

async function yamlIn(dir: string): Promise<string> {
  const names = (await readdir(dir)).filter((name) => name.endsWith('.yaml')).sort();
  if (names.length === 0) throw new Error(`${dir} has no YAML files; restore the folder`);
  const texts = await Promise.all(names.map((name) => readFile(join(dir, name), 'utf8')));
  return texts.join('\n---\n');
}

/** The API version in which the server has MutatingAdmissionPolicy; undefined when it has none. */
export async function mutatingPolicyVersion(kubectl: Kubectl): Promise<string | undefined> {
  const group = 'admissionregistration.k8s.io';
  const read = async <T>(path: string) => JSON.parse(await kubectl(['get', '--raw', path])) as T;
  const { versions } = await read<{ versions: { groupVersion: string }[] }>(`/apis/${group}`);
  for (const { groupVersion } of versions.filter((row) => !row.groupVersion.includes('alpha'))) {
    const { resources } = await read<{ resources: { kind: string }[] }>(`/apis/${groupVersion}`);
    if (resources.some(({ kind }) => kind === 'MutatingAdmissionPolicy')) return groupVersion;
  }
  return undefined;
}

/**
 * Installs the MutatingAdmissionPolicy that converts `cpus: 0.5` to a string, if the server
 * supports such policies. It takes effect after a short delay.
 */
export async function applyFractions(kubectl: Kubectl): Promise<void> {
  const apiVersion = await mutatingPolicyVersion(kubectl);
  if (apiVersion === undefined) return;
  const kind = 'MutatingAdmissionPolicy';
  const common = { apiVersion, metadata: { name: 'mezzo-fractions' } };
  const spec = load(await readFile(FRACTIONS, 'utf8'));
  const items = [
    { ...common, kind, spec },
    { ...common, kind: `${kind}Binding`, spec: { policyName: common.metadata.name } },
  ];
  await applyText(kubectl, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }), UNCHECKED);
}

/** Installs the CRDs and the operator's namespace. Resolves when the API server serves the CRDs. */
export async function applyCrds(kubectl: Kubectl): Promise<void> {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: OPERATOR_NAMESPACE } };
  await applyText(kubectl, JSON.stringify(namespace), UNCHECKED);
  await applyText(kubectl, await yamlIn(CRDS), UNCHECKED);
  await applyFractions(kubectl);
  const served = async () => {
    const { items } = (await getJson(kubectl, '-f', CRDS)) as ObjectList<CustomResource>;
    const missing = items.filter((item) => !isEstablished(item)).map((item) => item.metadata.name);
    if (missing.length === 0) return true;
    throw new Error(`not served yet: ${missing.join(', ')}`);
  };
  await waitForStart('the CRDs', served);
}

interface ObjectList<T> {
  readonly items: readonly T[];
}

const getJson = async (kubectl: Kubectl, ...what: readonly string[]): Promise<unknown> =>
  JSON.parse(await kubectl(['get', ...what, '-o', 'json']));

interface CustomResource {
  readonly metadata: { readonly name: string };
  readonly status?: { readonly conditions?: readonly { type: string; status: string }[] };
}

const isEstablished = ({ status }: CustomResource): boolean =>
  status?.conditions?.some(
    (condition) => condition.type === 'Established' && condition.status === 'True',
  ) ?? false;

/**
 * Applies the examples. Each example web server needs its own node, so on a single-node cluster the
 * job is scaled to one instance. The example that borrows needs node agents on real nodes.
 */
export async function applyExamples(kubectl: Kubectl, { canLend = false } = {}): Promise<void> {
  await applyText(kubectl, await yamlIn(EXAMPLES));
  if (canLend) await applyText(kubectl, await yamlIn(join(EXAMPLES, 'lending')));
  const { items } = (await getJson(kubectl, 'nodes')) as ObjectList<NodeObject>;
  if (items.filter(takesTasks).length > 1) return;
  await kubectl(['scale', 'servicejobs.mezzo.dev/hello', '-n', 'default', '--replicas=1']);
}

interface NodeObject {
  readonly spec: {
    readonly unschedulable?: boolean;
    readonly taints?: readonly { readonly effect: string }[];
  };
}

const takesTasks = ({ spec }: NodeObject): boolean =>
  spec.unschedulable !== true &&
  !(spec.taints ?? []).some(({ effect }) => effect !== 'PreferNoSchedule');

interface FrameworkObject {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: { readonly frameworkName?: string };
}

/** The name under which examples/framework.ts subscribes. */
const FRAMEWORK = 'tick-tock';

/** Deletes the examples. The operator must still be running, because it stops their tasks. */
export async function deleteExamples(kubectl: Kubectl): Promise<void> {
  const frameworks = await getJson(kubectl, 'frameworks.mezzo.dev', '-A');
  const { items } = frameworks as ObjectList<FrameworkObject>;
  for (const { metadata } of items.filter((item) => item.spec.frameworkName === FRAMEWORK)) {
    const name = `frameworks.mezzo.dev/${metadata.name}`;
    await kubectl(['delete', '-n', metadata.namespace, name, '--timeout=60s']);
  }
  await kubectl(['delete', '--ignore-not-found', '--timeout=60s', '-f', EXAMPLES]);
  const tasks = ['pods', '-n', 'default', '-l', 'mezzo.dev/framework'];
  await kubectl(['wait', '--for=delete', '--timeout=60s', ...tasks]);
}
