import { amountOf, isBytes, type Resources } from '../../common/model/resources.ts';
import { numberText } from './numbers.ts';

interface Unit {
  /** Size of one unit, in the integers of `Resources`. */
  readonly size: number;
  /** Empty for counted resources. */
  readonly name: string;
}

const BYTES: readonly Unit[] = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'].map(
  (name, power) => ({ size: 1024 ** power, name }),
);
const COUNTED: Unit = { size: 1000, name: '' };

/**
 * Returns the best unit for amounts up to `largest`. Amounts that are shown together use the same
 * unit.
 */
function unitFor(resource: string, largest: number): Unit {
  if (!isBytes(resource)) return COUNTED;
  return BYTES.findLast(({ size }) => largest >= size) ?? { size: 1, name: 'B' };
}

const inUnit = (amount: number, unit: Unit): string => numberText(amount / unit.size);

/** Formats an amount: `0.5`, `610 GiB`. */
export function amountText(resource: string, amount: number): string {
  const unit = unitFor(resource, amount);
  return unit.name === '' || amount === 0
    ? inUnit(amount, unit)
    : `${inUnit(amount, unit)} ${unit.name}`;
}

/** Formats an amount and its total: `148 of 480`, `610 of 960 GiB`, `not measured, of 480`. */
export function partText(resource: string, part: number | undefined, whole: number): string {
  const unit = unitFor(resource, whole);
  const total = unit.name === '' ? inUnit(whole, unit) : `${inUnit(whole, unit)} ${unit.name}`;
  return part === undefined ? `not measured, of ${total}` : `${inUnit(part, unit)} of ${total}`;
}

const NAMES: { readonly [resource: string]: string } = {
  cpus: 'CPU',
  mem: 'Memory',
  disk: 'Disk',
  gpus: 'GPUs',
};
export const resourceName = (resource: string): string => NAMES[resource] ?? resource;

/** The display order of resources: the usual ones first, then others by name. */
const RESOURCE_ORDER = ['cpus', 'mem', 'gpus', 'disk'] as const;

export function orderedResources(...all: readonly (Resources | undefined)[]): readonly string[] {
  const names = new Set(all.flatMap((resources) => Object.keys(resources ?? {})));
  const usual = RESOURCE_ORDER.filter((name) => names.has(name));
  return [
    ...usual,
    ...[...names].filter((name) => !usual.some((usualName) => usualName === name)).toSorted(),
  ];
}

/** Formats resources: `2 CPU, 4 GiB memory`. */
export const resourcesText = (of: Resources): string =>
  orderedResources(of)
    .map((name) => {
      const shown = resourceName(name);
      return `${amountText(name, amountOf(of, name))} ${shown === 'CPU' || shown === 'GPUs' ? shown : shown.toLowerCase()}`;
    })
    .join(', ') || 'nothing';
