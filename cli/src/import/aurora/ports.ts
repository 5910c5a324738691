import type { Fields } from '../fields.ts';
import type { Findings } from '../types.ts';
import { MAX_PORTS, type Port, portsOf } from '../values.ts';

/** The ports of a job by their names in Aurora. Aliases map to the same port. */
export type NamedPorts = ReadonlyMap<string, Port>;

/**
 * Finds the ports that the announcer or a `{{thermos.ports[name]}}` asks for, the announced one
 * first. A `portmap` gives a port a second name or a fixed number.
 * Source: Aurora, `AuroraConfig.ports` and `PortResolver`.
 */
export function namedPortsOf(job: Fields, findings: Findings): NamedPorts {
  const announce = job.at('announce');
  const primary = announce.text('primary_port');
  const given = announce.has('portmap') ? announce.at('portmap').asTexts() : { aurora: primary };
  const portmap = new Map(Object.entries(given).filter(([, target]) => target !== undefined));
  const users = JSON.stringify(
    ['task', 'container', 'health_check_config'].map((name) => job.peek(name)),
  );
  const used = [...users.matchAll(/\{\{\s*thermos\.ports\[([\w./-]+)\]/g)].map(([, name]) => name);
  const names = [primary, ...used, ...[...portmap].flat()].flatMap((name) =>
    name === undefined || isNumber(name) ? [] : name,
  );
  const targetOf = (name: string): string => {
    let target = name;
    for (let step = 0; step < MAX_PORTS && portmap.has(target); step += 1)
      target = portmap.get(target) ?? '';
    if (portmap.has(target)) findings.problem('announce.portmap has a cycle: remove one alias');
    return target;
  };
  const wanted = new Map<string, { readonly name: string; readonly number: number }>();
  for (const name of names) {
    const target = targetOf(name);
    if (!wanted.has(target))
      wanted.set(
        target,
        isNumber(target) ? { name, number: Number(target) } : { name: target, number: 0 },
      );
  }
  const ports = portsOf([...wanted.values()], findings);
  const byTarget = new Map([...wanted.keys()].map((target, index) => [target, ports[index]]));
  return new Map(
    names.flatMap((name) => {
      const port = byTarget.get(targetOf(name));
      return port === undefined ? [] : [[name, port] as const];
    }),
  );
}

const isNumber = (text: string): boolean => /^\d+$/.test(text);
