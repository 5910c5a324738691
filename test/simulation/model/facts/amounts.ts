import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { parseQuantity } from '../../../../common/schema/quantity.ts';

export const RESOURCES = ['cpus', 'mem', 'gpus'] as const;
export type Resource = (typeof RESOURCES)[number];
/** Milli-CPUs, bytes and thousandths of GPUs. An absent amount is 0, or no limit. */
export type Amounts = { readonly [Name in Resource]?: number };
export type Quantities = { readonly [name: string]: string | number };

const NAMES: { readonly [name: string]: Resource } = {
  cpu: 'cpus',
  cpus: 'cpus',
  memory: 'mem',
  mem: 'mem',
  'nvidia.com/gpu': 'gpus',
  gpus: 'gpus',
};

export function readAmounts(quantities: Quantities = {}): Amounts {
  const amounts: { [Name in Resource]?: number } = {};
  for (const [given, quantity] of Object.entries(quantities)) {
    const name = NAMES[given];
    if (name !== undefined) amounts[name] = parseQuantity(name, quantity) ?? 0;
  }
  return amounts;
}

export const sum = <T>(items: readonly T[], amount: (item: T) => number | undefined): number =>
  items.reduce((total, item) => total + (amount(item) ?? 0), 0);

export const perResource = (amount: (name: Resource) => number): Required<Amounts> => ({
  cpus: amount('cpus'),
  mem: amount('mem'),
  gpus: amount('gpus'),
});

export function readRequests({ containers }: Pod['spec']): Amounts {
  const parts = containers.map(({ resources }) => readAmounts(resources?.requests));
  return perResource((name) => sum(parts, (part) => part[name]));
}

/** Returns the resources of which `amounts` has more than nothing. */
export const namesIn = (amounts: Amounts): readonly Resource[] =>
  RESOURCES.filter((name) => amounts[name]);

/** Returns how many tasks of a size fit in the room. */
export const copiesIn = (room: Amounts, size: Amounts): number =>
  Math.max(
    0,
    Math.min(...namesIn(size).map((name) => Math.floor((room[name] ?? 0) / (size[name] ?? 1)))),
  );

/** Whether tasks of these sizes fit if the largest is placed first. A cleverer order may fit more. */
export function fitAll(rooms: readonly Amounts[], sizes: readonly Amounts[]): boolean {
  const left = [...rooms];
  return sizes
    .toSorted((a, b) => (b.gpus ?? 0) - (a.gpus ?? 0) || (b.cpus ?? 0) - (a.cpus ?? 0))
    .every((size) => {
      const at = left.findIndex((room) => copiesIn(room, size) > 0);
      if (at >= 0) left[at] = perResource((name) => (left[at]?.[name] ?? 0) - (size[name] ?? 0));
      return at >= 0;
    });
}

export const show = (name: Resource, amount: number): string =>
  name === 'mem' ? `${Math.round(amount / 2 ** 20)} MiB` : `${amount / 1000} ${name}`;

/** Whether `role` is `ancestor` or a role below it. */
export const isWithin = (role: string | undefined, ancestor: string): boolean =>
  role === ancestor || role?.startsWith(`${ancestor}/`) === true;
