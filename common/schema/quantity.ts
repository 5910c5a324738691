import { amountOf, isBytes, type Resources, resources } from '../model/resources.ts';

const SUFFIX: { readonly [suffix: string]: number } = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  '': 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

const QUANTITY =
  /^\+?([0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE]([+-]?[0-9]{1,2}))?(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$/;

/** Whether the text is a non-negative quantity of any size. */
export const isQuantity = (text: string | number): boolean => QUANTITY.test(String(text));

/**
 * Parses a Kubernetes quantity into the integer unit of `name` (see `model/resources.ts`), rounding
 * up as Kubernetes does. Returns undefined for anything that is not a non-negative finite quantity.
 */
export function parseQuantity(name: string, text: string | number): number | undefined {
  const known = isBytes(name) ? parsedBytes : parsedThousandths;
  if (!known.has(text)) {
    if (known.size >= MAX_PARSED) known.clear();
    known.set(text, parse(name, text));
  }
  return known.get(text);
}

/**
 * Size limit of the parse cache. A cluster has few distinct quantities, and every cycle parses them
 * all again.
 */
const MAX_PARSED = 10_000;
const parsedBytes = new Map<string | number, number | undefined>();
const parsedThousandths = new Map<string | number, number | undefined>();

function parse(name: string, text: string | number): number | undefined {
  const match = QUANTITY.exec(String(text));
  if (!match) return undefined;
  const scale = isBytes(name) ? 1 : 1000;
  const value =
    Number(match[1]) * 10 ** Number(match[2] ?? 0) * (SUFFIX[match[3] ?? ''] ?? 1) * scale;
  const rounded = Math.ceil(Number(value.toPrecision(15)));
  return Number.isSafeInteger(rounded) ? rounded : undefined;
}

/**
 * Parses a plain count, such as a number of Pods or units of an extended resource. The API server
 * writes 1000 as `1k`.
 */
export function parseCount(text: string | undefined): number | undefined {
  const thousandths = text === undefined ? undefined : parseQuantity('', text);
  return thousandths === undefined ? undefined : thousandths / 1000;
}

/** Writes an amount back as the shortest exact quantity: `500m`, `2`, `1536Mi`. */
export function formatQuantity(name: string, amount: number): string {
  if (!isBytes(name)) return amount % 1000 === 0 ? String(amount / 1000) : `${amount}m`;
  for (const suffix of ['Ti', 'Gi', 'Mi', 'Ki']) {
    const unit = SUFFIX[suffix] ?? 1;
    if (amount >= unit && amount % unit === 0) return `${amount / unit}${suffix}`;
  }
  return String(amount);
}

/**
 * Parses the amounts of a Mezzo object (`cpus`, `mem`, …). Malformed amounts, which the API server
 * rejects, count as zero. If a resource is given under both its names, the larger amount applies.
 */
export const parseResources = (amounts: WrittenAmounts | undefined): Resources =>
  resources(parseAmounts(amounts, Math.max));

/**
 * Parses limits. Keeps zeros, because a limit of zero forbids the resource. If a resource is given
 * under both its names, the lower limit applies.
 */
export const parseLimits = (limits: WrittenAmounts | undefined): Resources =>
  parseAmounts(limits, Math.min);

type WrittenAmounts = { readonly [name: string]: string | number };

function parseAmounts(
  amounts: WrittenAmounts | undefined,
  choose: (left: number, right: number) => number,
): Resources {
  const parsed: { [name: string]: number } = {};
  for (const [written, text] of Object.entries(amounts ?? {})) {
    const name = mezzoNameOf(written);
    const amount = parseQuantity(name, text);
    if (amount !== undefined) parsed[name] = choose(parsed[name] ?? amount, amount);
  }
  return parsed;
}

export function formatResources(of: Resources): { [name: string]: string } {
  const formatted: { [name: string]: string } = {};
  for (const name of Object.keys(of).toSorted())
    formatted[name] = formatQuantity(name, amountOf(of, name));
  return formatted;
}

/**
 * The Kubernetes name of `gpus`. It is the only Kubernetes name that Mezzo's objects and Mesos
 * calls accept in place of Mezzo's name.
 */
export const KUBE_GPU = 'nvidia.com/gpu';

/** Returns Mezzo's name for a resource that is given by either of its names. */
export const mezzoNameOf = (name: string): string => FROM_KUBE.get(name) ?? name;

/** Like `mezzoNameOf`, for Mesos messages. There `memory` would have another unit than in a Pod. */
export const mesosNameOf = (name: string): string => (name === KUBE_GPU ? 'gpus' : name);

/** True if the map gives different amounts for the two names of GPUs. */
export function hasGpuConflict(amounts: WrittenAmounts | undefined): boolean {
  const [own, kube] = [amounts?.['gpus'], amounts?.[KUBE_GPU]];
  if (own === undefined || kube === undefined) return false;
  return parseQuantity('gpus', own) !== parseQuantity('gpus', kube);
}

/** Describes a map for which `hasGpuConflict` is true; `outcome` is the consequence. */
export const gpuConflictMessage = (field: string, outcome: string): string =>
  `${field} has different amounts for gpus and ${KUBE_GPU}, which are one resource, so ${outcome}; remove one of the two`;

/** Maps Kubernetes resource names to the names that Mesos and Mezzo use. */
export const FROM_KUBE: ReadonlyMap<string, string> = new Map([
  ['cpu', 'cpus'],
  ['memory', 'mem'],
  ['ephemeral-storage', 'disk'],
  [KUBE_GPU, 'gpus'],
]);
const TO_KUBE: { readonly [name: string]: string } = Object.fromEntries(
  [...FROM_KUBE].map(([kube, mezzo]) => [mezzo, kube]),
);

/**
 * Cache of parsed amounts, keyed by the original map. The maps are immutable, and every cycle reads
 * them again.
 */
const readFromKube = new WeakMap<object, Resources>();

export function resourcesFromKube(
  amounts: { readonly [name: string]: string } | undefined,
): Resources {
  if (amounts === undefined) return resources({});
  const known = readFromKube.get(amounts) ?? parseResources(amounts);
  readFromKube.set(amounts, known);
  return known;
}

export function resourcesToKube(of: Resources): { [name: string]: string } {
  const kube: { [name: string]: string } = {};
  for (const name of Object.keys(of).toSorted()) {
    kube[TO_KUBE[name] ?? name] = formatQuantity(name, amountOf(of, name));
  }
  return kube;
}
