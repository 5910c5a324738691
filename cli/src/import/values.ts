import type { Fields } from './fields.ts';
import type { Findings } from './types.ts';

/** Milli-CPUs as a quantity: 0.1 → `100m`, 2 → `2`. */
export function cpusOf(cpus: number): string {
  const millis = Math.ceil(Number((cpus * 1000).toPrecision(12)));
  return millis % 1000 === 0 ? String(millis / 1000) : `${millis}m`;
}

/** Amounts as Mesos counts them. What it calls MB is MiB. Zero asks for nothing. */
export function resourcesOf(amounts: {
  readonly cpus?: number | undefined;
  readonly memMb?: number | undefined;
  readonly diskMb?: number | undefined;
  readonly gpus?: number | undefined;
}): { readonly [name: string]: string } {
  const { cpus = 0, memMb = 0, diskMb = 0, gpus = 0 } = amounts;
  return {
    ...(cpus > 0 ? { cpus: cpusOf(cpus) } : {}),
    ...(memMb > 0 ? { mem: `${Math.ceil(memMb)}Mi` } : {}),
    ...(diskMb > 0 ? { disk: `${Math.ceil(diskMb)}Mi` } : {}),
    ...(gpus > 0 ? { gpus: String(Math.ceil(gpus)) } : {}),
  };
}

/** Names are at most this long, so that those of tasks and runs made of them fit as well. */
const MAX_NAME = { ServiceJob: 40, AdhocJob: 40, CronJob: 29 } as const;

/** The name of a job as Kubernetes wants it: `/Prod/my_app` → `prod-my-app`. */
export function jobNameOf(text: string, kind: keyof typeof MAX_NAME, findings: Findings): string {
  const name = dashed(text);
  const most = MAX_NAME[kind];
  if (name === '') findings.problem('it has no name');
  if (name.length <= most) return name;
  const short = name.slice(0, most).replace(/-+$/, '');
  findings.note(`its name is cut to ${most} characters: ${short}`);
  return short;
}

export const dashed = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-+|-+$/g, '');

export interface Port {
  readonly name: string;
  readonly containerPort: number;
}

/** The port that a health check names by `field`, its number, or by its place among the ports of the job. */
export function checkedPort(
  check: Fields,
  field: string,
  ports: readonly Port[],
): Port | undefined {
  const number = check.number(field);
  return number === undefined
    ? ports[check.number('portIndex') ?? 0]
    : ports.find(({ containerPort }) => containerPort === number);
}

/** Mesos frameworks also took paths without a slash. */
export const rooted = (path: string): string => (path.startsWith('/') ? path : `/${path}`);

/** First number given to ports that the old system chose at run time. */
const FIRST_CHOSEN = 8080;

/** Ports with names that are legal and differ; a port without a number gets one that is free. */
export function portsOf(
  wanted: readonly { readonly name?: string | undefined; readonly number: number }[],
  findings: Findings,
): readonly Port[] {
  const numbers = new Set(wanted.map(({ number }) => number));
  const names = new Set<string>();
  const ports = wanted.map(({ name = '', number }) => {
    let containerPort = number;
    if (number === 0)
      for (containerPort = FIRST_CHOSEN; numbers.has(containerPort); ) containerPort += 1;
    numbers.add(containerPort);
    const asked = dashed(name).slice(0, 15).replace(/-+$/, '');
    const isGood = /[a-z]/.test(asked) && !names.has(asked);
    const chosen = isGood ? asked : `port-${containerPort}`;
    names.add(chosen);
    return { name: chosen, containerPort };
  });
  const fixed = ports.filter((_, index) => wanted[index]?.number === 0);
  if (fixed.length > 0)
    findings.note(
      `ports that were chosen at the start are now fixed: ${fixed.map(({ containerPort }) => containerPort).join(', ')}`,
    );
  return ports;
}

/** `PORT`, `PORT0`, `PORT1` … as Mesos frameworks set them, for programs that read them. */
export const portVariables = (ports: readonly Port[]): { readonly [name: string]: string } =>
  Object.fromEntries(
    ports.flatMap(({ containerPort }, index) => [
      ...(index === 0 ? [['PORT', String(containerPort)]] : []),
      [`PORT${index}`, String(containerPort)],
    ]),
  );

const ENV_NAME = /^[A-Za-z_][A-Za-z0-9_.-]*$/;

/** Variables in the form of Kubernetes; those with an invalid name are noted. */
export function envOf(
  variables: { readonly [name: string]: string | undefined },
  findings: Findings,
): readonly { readonly name: string; readonly value: string }[] {
  return Object.entries(variables).flatMap(([name, value]) => {
    if (value === undefined) return [];
    if (ENV_NAME.test(name) && !name.startsWith('MEZZO_')) return [{ name, value }];
    findings.note(`variable ${name} is left out: a variable cannot have this name`);
    return [];
  });
}

const LABEL_KEY =
  /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;
const LABEL_VALUE = /^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$/;

/** Those that Kubernetes accepts as labels; the others are noted. */
export function labelsOf(
  labels: { readonly [name: string]: string | undefined },
  findings: Findings,
): { readonly [name: string]: string } {
  const kept: { [name: string]: string } = {};
  for (const [name, value = ''] of Object.entries(labels)) {
    if (/^(HAPROXY_|VIP_|traefik)/i.test(name))
      findings.note(`label ${name} has no effect: use spec.discovery and an Ingress`);
    else if (LABEL_KEY.test(name) && LABEL_VALUE.test(value)) kept[name] = value;
    else findings.note(`label ${name} is left out: its text is no label of Kubernetes`);
  }
  return kept;
}

/** Notes the user of the old job. User names are not resolved, since a job takes a number. */
export function noteUser(user: string | undefined, findings: Findings): void {
  if (user === undefined || user === '') return;
  findings.note(
    user === 'root' || user === '0'
      ? 'it ran as root: see whether it works without, or use podTemplate'
      : `it ran as user ${user}: set template.runAsUser to the number of that user`,
  );
}

/** Through the shell, in place of the entry point of the image. */
export const shell = (text: string): readonly string[] => ['/bin/sh', '-c', text];

/**
 * The image to run, or a problem. `--image` serves jobs that have none.
 * A word after `:` that is followed by `/` must be the port of a registry.
 */
export function imageOf(
  image: string | undefined,
  chosen: string | undefined,
  findings: Findings,
): string {
  const isPossible = image === undefined || !/:[^/]*[^/0-9][^/]*\//.test(image);
  if (image !== undefined && image !== '' && isPossible) return image;
  if (chosen !== undefined) {
    if (!isPossible) findings.note(`${image} is no image: ${chosen} runs in its place`);
    return chosen;
  }
  findings.problem(
    isPossible
      ? 'it has no image; name one that has its programs with --image'
      : `${image} is no image; name another one with --image`,
  );
  return '';
}
