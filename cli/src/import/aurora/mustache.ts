import type { Findings } from '../types.ts';
import { type Port, portsOf } from '../values.ts';
import { isDictionary, isList, isStruct, type Value } from './values.ts';

/** The `{{…}}` template variables of one job, and their values. */
export interface Scope {
  /** Values from the job's own fields, from `bind()` and from `--bind`. */
  readonly bound: { readonly [name: string]: Value };
  readonly ports: readonly Port[];
  readonly portNames: readonly string[];
  /** Collects the names without a value. */
  readonly unbound: Set<string>;
}

const REFERENCE = /\{\{([^{}]+)\}\}/g;

/**
 * Finds the ports referenced as `{{thermos.ports[name]}}` in `sources`, and assigns numbers to
 * them.
 */
export function portsIn(
  sources: readonly unknown[],
  more: readonly string[],
  findings: Findings,
): Pick<Scope, 'ports' | 'portNames'> {
  const names = [...JSON.stringify(sources).matchAll(/thermos\.ports\[(\w+)\]/g)].map(
    ([, name]) => name ?? '',
  );
  const portNames = [...new Set([...more, ...names])];
  return {
    portNames,
    ports: portsOf(
      portNames.map((name) => ({ name, number: 0 })),
      findings,
    ),
  };
}

export function filledIn(text: string, scope: Scope): string {
  return text.replaceAll(REFERENCE, (whole, reference: string) => {
    const value = meaningOf(reference.trim(), scope);
    if (value === undefined) {
      scope.unbound.add(reference.trim());
      return whole;
    }
    return value.includes('{{') && !value.includes(whole) ? filledIn(value, scope) : value;
  });
}

function meaningOf(reference: string, { bound, ports, portNames }: Scope): string | undefined {
  if (reference === 'mesos.instance') return '$MEZZO_INSTANCE';
  if (reference === 'mesos.hostname' || reference === 'thermos.task_id') return '$HOSTNAME';
  const port = /^thermos\.ports\[(\w+)\]$/.exec(reference)?.[1];
  if (port !== undefined) return String(ports[portNames.indexOf(port)]?.containerPort);
  const image = /^docker\.image\[([^\]]+)\]\[([^\]]+)\]$/.exec(reference);
  if (image !== null) return `${image[1]}:${image[2]}`;
  let value: Value = bound[reference];
  if (value === undefined)
    value = reference
      .split(/[.[\]]+/)
      .filter((part) => part !== '')
      .reduce<Value>(memberOf, {
        kind: 'dictionary',
        entries: bound,
      });
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

function memberOf(value: Value, name: string): Value {
  if (isDictionary(value)) return value.entries[name];
  if (isStruct(value)) return value.fields[name];
  return isList(value) ? value[Number(name)] : undefined;
}
