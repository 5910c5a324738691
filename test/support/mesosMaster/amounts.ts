import {
  add,
  amountOf,
  isEmpty,
  type Resources,
  resources,
} from '../../../common/model/resources.ts';
import type { PortRanges } from './events.ts';

const BYTES_PER_MB = 1024 * 1024;
const PORT = 'port ';

/** Adds ports to the amounts. Each port is a separate resource with an amount of one. */
export function withPorts(amounts: Resources | undefined, ranges: PortRanges = []): Resources {
  const all: { [name: string]: number } = { ...resources(amounts ?? {}) };
  for (const [first, last] of ranges)
    for (let port = first; port <= last; port++) all[`${PORT}${port}`] = 1;
  return all;
}

/** The inverse of `withPorts`: separates ports from the other amounts. */
export function splitPorts(amounts: Resources): {
  readonly resources: Resources;
  readonly ports: PortRanges;
} {
  const scalars: { [name: string]: number } = {};
  const ports: [number, number][] = [];
  for (const name of Object.keys(amounts))
    if (!name.startsWith(PORT)) scalars[name] = amountOf(amounts, name);
  for (const port of portsIn(amounts)) {
    const last = ports.at(-1);
    if (last !== undefined && port === last[1] + 1) last[1] = port;
    else ports.push([port, port]);
  }
  return { resources: scalars, ports };
}

const portsIn = (amounts: Resources): readonly number[] =>
  Object.keys(amounts)
    .filter((name) => name.startsWith(PORT))
    .map((name) => Number(name.slice(PORT.length)))
    .toSorted((left, right) => left - right);

/** Converts amounts for the allocator, which only tracks the number of ports. */
export function counted(amounts: Resources): Resources {
  const { length } = portsIn(amounts);
  return length === 0 ? amounts : { ...splitPorts(amounts).resources, ports: length };
}

/**
 * Converts a port count back to specific ports from `free`. Picking the first ports is enough,
 * because an offer takes all free ports.
 */
export function uncounted(amounts: Resources, free: Resources): Resources {
  const { ports = 0, ...scalars } = amounts;
  const chosen = portsIn(free).slice(0, ports);
  return add(
    scalars,
    withPorts(
      {},
      chosen.map((port) => [port, port]),
    ),
  );
}

/** Converts an amount to display units: MB for mem and disk, whole units for everything else. */
export function inUnits(name: string, amount: number): number {
  return name === 'mem' || name === 'disk' ? amount / BYTES_PER_MB : amount / 1000;
}

/** Formats amounts for a message, such as `cpus 2.5, mem 1024 MB`. */
export function describeAmounts(amounts: Resources): string {
  const { resources: scalars, ports } = splitPorts(amounts);
  const parts = Object.keys(scalars)
    .toSorted()
    .map((name) => {
      const unit = name === 'mem' || name === 'disk' ? ' MB' : '';
      return `${name} ${inUnits(name, amountOf(scalars, name))}${unit}`;
    });
  if (ports.length > 0) parts.push(`ports ${ports.map(([from, to]) => `${from}-${to}`).join(' ')}`);
  return isEmpty(amounts) ? 'nothing' : parts.join(', ');
}

/**
 * Validates amounts from external input. Returns an error message, or undefined if they are valid.
 */
export function amountsFault(what: string, amounts: Resources | undefined): string | undefined {
  for (const name in amounts) {
    const amount = amountOf(amounts, name);
    if (!Number.isSafeInteger(amount) || amount < 0)
      return `${what}: ${name} is ${inUnits(name, amount)}; amounts go from 0 upwards, in whole thousandths or bytes`;
  }
  return undefined;
}
