import type { Fields } from './fields.ts';
import type { Findings } from './types.ts';
import { checkedPort, type Port, rooted, shell } from './values.ts';

export interface Health {
  readonly http?: { readonly path: string; readonly port: string } | undefined;
  readonly tcp?: { readonly port: string } | undefined;
  readonly command?: readonly string[] | undefined;
  readonly initialDelaySeconds: number;
  readonly startupSeconds: number;
  readonly intervalSeconds: number;
  readonly timeoutSeconds: number;
  readonly maxConsecutiveFailures: number;
}

/**
 * Maximum number of tolerated failures. It is the closest equivalent of a check that never kills
 * the task.
 */
const MAX_FORGIVEN = 100;

/** Converts an app's first health check, applying Marathon's defaults. */
export function marathonHealth(
  [check, ...others]: readonly Fields[],
  ports: readonly Port[],
  findings: Findings,
): Health | undefined {
  if (check === undefined) return undefined;
  if (others.length > 0) findings.note('only the first health check is imported');
  for (const other of others) other.skip();
  const probe = probeOf(check, ports, findings);
  if (probe === undefined) {
    check.skip();
    return undefined;
  }
  return {
    ...probe,
    initialDelaySeconds: 0,
    startupSeconds: check.number('gracePeriodSeconds') ?? 300,
    intervalSeconds: check.number('intervalSeconds') ?? 60,
    timeoutSeconds: check.number('timeoutSeconds') ?? 20,
    maxConsecutiveFailures: toleratedFailures(check, findings),
  };
}

/**
 * Marathon kills a task on the nth failure, whereas Mezzo tolerates n failures. In Marathon, a
 * limit of zero means that the task is never killed, except for `MESOS_` checks.
 */
function toleratedFailures(check: Fields, findings: Findings): number {
  const failures = check.number('maxConsecutiveFailures') ?? 3;
  if (failures > 0) return failures - 1;
  if (check.text('protocol')?.startsWith('MESOS_') === true) return 0;
  findings.note(
    `the original health check never killed the task; Mezzo kills it after ${MAX_FORGIVEN} failures`,
  );
  return MAX_FORGIVEN;
}

function probeOf(
  check: Fields,
  ports: readonly Port[],
  findings: Findings,
): Pick<Health, 'http' | 'tcp' | 'command'> | undefined {
  const protocol = (check.text('protocol') ?? 'HTTP').replace(/^MESOS_/, '').toUpperCase();
  if (protocol === 'COMMAND') return { command: shell(check.at('command').text('value') ?? '') };
  const port = checkedPort(check, 'port', ports)?.name;
  if (port === undefined || (protocol !== 'HTTP' && protocol !== 'TCP')) {
    findings.note(
      port === undefined
        ? 'the health check is left out: the app does not define its port'
        : `the health check is left out: ${protocol} checks need a podTemplate`,
    );
    return undefined;
  }
  if (protocol === 'TCP') return { tcp: { port } };
  return { http: { path: rooted(check.text('path') ?? '/'), port } };
}
