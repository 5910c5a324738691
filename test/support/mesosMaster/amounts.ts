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

/** Amounts with ports among them: each is a resource of its own, of which there is one or none. */
export function withPorts(amounts: Resources | undefined, ranges: PortRanges = []): Resources {
  const all: { [name: string]: number } = { ...resources(amounts ?? {}) };
  for (const [first, last] of ranges)
    for (let port = first; port <= last; port++) all[`${PORT}${port}`] = 1;
  return all;
}

/** The other way round. */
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

/** As the allocator takes them: it counts ports, and does not know which they are. */
export function counted(amounts: Resources): Resources {
  const { length } = portsIn(amounts);
  return length === 0 ? amounts : { ...splitPorts(amounts).resources, ports: length };
}

/** Which ports of `free` a count means: an offer takes all there are, so that the first ones are as good as any. */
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

/** One amount as people write it: cpus and items in units, mem and disk in MB. */
export function inUnits(name: string, amount: number): number {
  return name === 'mem' || name === 'disk' ? amount / BYTES_PER_MB : amount / 1000;
}

/** `cpus 2.5, mem 1024 MB`: amounts in a message. */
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

/** What is wrong with amounts that came from outside; undefined when they can be counted. */
export function amountsFault(what: string, amounts: Resources | undefined): string | undefined {
  for (const name in amounts) {
    const amount = amountOf(amounts, name);
    if (!Number.isSafeInteger(amount) || amount < 0)
      return `${what}: ${name} is ${inUnits(name, amount)}; amounts go from 0 upwards, in whole thousandths or bytes`;
  }
  return undefined;
}
