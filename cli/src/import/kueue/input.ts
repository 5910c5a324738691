import { isDeepStrictEqual } from 'node:util';
import { API_VERSION } from '../../../../common/schema/apiGroup.ts';
import { Fields, type Raw } from '../fields.ts';
import { refusalsOf } from '../refusals.ts';
import { compact, Findings } from '../types.ts';

export const KUEUE_GROUP = 'kueue.x-k8s.io';

/** The API versions of each converted kind, since Kueue 0.3. */
export const VERSIONS: Readonly<Record<string, readonly string[]>> = {
  ResourceFlavor: ['v1beta1', 'v1beta2'],
  Cohort: ['v1alpha1', 'v1beta1', 'v1beta2'],
  ClusterQueue: ['v1beta1', 'v1beta2'],
  LocalQueue: ['v1beta1', 'v1beta2'],
};

/** The label of the written objects. A second import may replace only objects that have it. */
const IMPORTED_FROM = 'mezzo.dev/imported-from';

export type Labels = Readonly<Record<string, string>>;

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: 'Pool' | 'Role' | 'Quota';
  readonly metadata: { readonly name: string; readonly labels: Labels };
  readonly spec: Raw;
}

/** One object of the input, and what the import has made of it so far. */
export class Source extends Findings {
  readonly object: Fields;
  readonly spec: Fields;
  readonly group: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
  readonly labels: Labels;
  readonly written: Manifest[] = [];
  /** The heading of its report. */
  outcome: string | undefined;

  constructor(object: Fields, defaultNamespace?: string) {
    super();
    const metadata = object.at('metadata');
    this.object = object;
    this.spec = object.at('spec');
    this.group = object.text('apiVersion')?.split('/').at(-2) ?? '';
    this.kind = object.text('kind') ?? '';
    this.name = metadata.text('name') ?? '';
    const isClusterWide = this.isConverted && this.kind !== 'LocalQueue';
    this.namespace = isClusterWide ? undefined : metadata.text('namespace') || defaultNamespace;
    this.labels = labelsIn(metadata.at('labels'));
  }

  get isConverted(): boolean {
    return this.group === KUEUE_GROUP && Object.hasOwn(VERSIONS, this.kind);
  }

  get title(): string {
    return `${this.kind} ${this.kind === 'LocalQueue' ? `${this.namespace}/` : ''}${this.name}`.trim();
  }

  get isValid(): boolean {
    return this.problems.length === 0;
  }

  write(kind: Manifest['kind'], name: string, fields: Raw): void {
    const spec = compact(fields);
    for (const refusal of refusalsOf(kind, spec)) this.problem(`in its ${kind}, ${refusal}`);
    const metadata = { name, labels: { [IMPORTED_FROM]: 'kueue' } };
    this.written.push({ apiVersion: API_VERSION, kind, metadata, spec });
  }
}

export const labelsIn = (map: Fields): Labels =>
  Object.fromEntries(Object.entries(map.asTexts()).map(([key, value = '']) => [key, value]));

export type Input = readonly Source[];

export const ofKind = (input: Input, kind: string, group = KUEUE_GROUP): Input =>
  input.filter((source) => source.kind === kind && source.group === group);

/** Returns Mezzo's objects of a kind that no earlier import has written. */
export const existing = (input: Input, kind: Manifest['kind']): Input =>
  ofKind(input, kind, 'mezzo.dev').filter(({ labels }) => labels[IMPORTED_FROM] !== 'kueue');

/** Of two objects with the same name the later one applies, as with `kubectl apply`. */
export function readInput(documents: readonly unknown[], namespace: string | undefined): Input {
  const sources = new Map<string, Source>();
  for (const object of documents.flat().map((document) => new Fields(document))) {
    const source = new Source(object, namespace ?? 'default');
    const key = [source.group, source.kind, source.namespace, source.name].join('/');
    const twin = sources.get(key);
    sources.set(key, source);
    if (!source.isConverted) continue;
    for (const note of twin?.notes ?? []) source.note(note);
    if (twin && !isDeepStrictEqual(twin.object.peek('spec'), object.peek('spec')))
      source.note('the input has different objects of this name; the last one is used');
    if (source.namespace && !namespace && !object.at('metadata').has('namespace'))
      source.note('it names no namespace; use --namespace to choose another than default');
    checkIdentity(source);
  }
  return [...sources.values()];
}

export const isName = (text: string): boolean =>
  text.length <= 253 &&
  text.split('.').every((part) => /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(part));

function checkIdentity(source: Source): void {
  const version = source.object.text('apiVersion')?.split('/').at(-1) ?? '';
  const versions = VERSIONS[source.kind] ?? [];
  if (!versions.includes(version))
    source.problem(`version ${version} cannot be read; convert it to ${versions.at(-1)}`);
  for (const [field, text] of Object.entries({ name: source.name, namespace: source.namespace }))
    if (text !== undefined && !isName(text))
      source.problem(
        `metadata.${field} ${JSON.stringify(text)} is not a valid name; correct it, or import the output of the tool that fills it in`,
      );
}
