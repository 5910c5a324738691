import type { Findings } from '../types.ts';
import { LOGIN } from './builtins.ts';
import { REFERENCE } from './mustache.ts';
import type { NamedPorts } from './ports.ts';
import { TASK_VARIABLES } from './shellLine.ts';

/** The values of the `{{names}}` that Aurora supplied itself, after it had read the file. */
export interface Scope {
  readonly ports: NamedPorts;
  /** The role from `--role`, which replaces the login name. */
  readonly role: string | undefined;
  /** Collects the names without a value. */
  readonly unbound: Set<string>;
  readonly findings: Findings;
}

export const loginNote = (role: string): string =>
  `the login name (getpass.getuser() or $${LOGIN}) became ${role}, the value of --role: --bind ${LOGIN}=NAME sets another name`;

/** Fills in ports, images and the login name. Outside a shell, names of the task have no value. */
export function filledIn(text: string, scope: Scope): string {
  return text.replaceAll(REFERENCE, (whole, reference: string) => {
    const value = meaningOf(reference.trim(), scope);
    if (value === undefined) scope.unbound.add(reference.trim());
    return value ?? whole;
  });
}

function meaningOf(name: string, { ports, role = '*', findings }: Scope): string | undefined {
  if (name.startsWith('&')) return `{{${name.slice(1)}}}`;
  if (name === LOGIN && role !== '*') {
    findings.note(loginNote(role));
    return role;
  }
  if (TASK_VARIABLES.has(name)) {
    findings.note(`{{${name}}} has a value only in a command line; elsewhere it stays as written`);
    return `{{${name}}}`;
  }
  const port = /^thermos\.ports\[(.+)\]$/.exec(name)?.[1];
  if (port !== undefined) return ports.get(port)?.containerPort.toString();
  const image = /^docker\.image\[([^\]]+)\]\[([^\]]+)\]$/.exec(name);
  return image === null ? undefined : `${image[1]}:${image[2]}`;
}
