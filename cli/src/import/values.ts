import type { Fields } from './fields.ts';
import type { Findings } from './types.ts';

/** Formats CPUs as a quantity, rounded up to milli-CPUs: 0.1 → `100m`, 2 → `2`. */
export function cpusOf(cpus: number): string {
  const millis = Math.ceil(Number((cpus * 1000).toPrecision(12)));
  return millis % 1000 === 0 ? String(millis / 1000) : `${millis}m`;
}

/**
 * Converts Mesos resource amounts to quantities. Mesos's MB means MiB. Zero amounts are omitted.
 */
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

/**
 * Maximum length of a job name. The limit leaves room for the longer task and run names that are
 * derived from the job name.
 */
const MAX_NAME = { ServiceJob: 40, AdhocJob: 40, CronJob: 29 } as const;

/**
 * Converts a job name to a valid Kubernetes name: `/Prod/my_app` → `prod-my-app`. The number of a
 * job's second or later part is appended after the name is cut.
 */
export function jobNameOf(
  source: string | { readonly text: string; readonly part: number },
  kind: keyof typeof MAX_NAME,
  findings: Findings,
): string {
  const { text, part } = typeof source === 'string' ? { text: source, part: 1 } : source;
  const name = dashed(text);
  const suffix = part > 1 ? `-${part}` : '';
  const room = MAX_NAME[kind] - suffix.length;
  if (name === '') findings.problem('it has no name');
  refusePlaceholders(text, 'name', findings);
  if (name.length <= room) return name + suffix;
  const short = name.slice(0, room).replace(/-+$/, '') + suffix;
  findings.note(`its name is cut to ${MAX_NAME[kind]} characters: ${short}`);
  return short;
}

/** Records a problem if the text has a `$NAME`, `${NAME}` or `{{name}}`. */
export function refusePlaceholders(text: string, what: string, findings: Findings): void {
  const holes = text.match(/\$\w+|\$\{[^{}]+\}|\{\{[^{}]+\}\}/g);
  if (holes !== null)
    findings.problem(
      `its ${what} has ${holes.join(', ')}, which is left for a script to fill in: import the output of that script`,
    );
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

/**
 * Returns the port that a health check uses. The check gives either a port number (in `field`) or
 * an index into the job's ports.
 */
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

/** Adds a leading slash if it is missing. Mesos frameworks also accepted paths without it. */
export const rooted = (path: string): string => (path.startsWith('/') ? path : `/${path}`);

/** Ports that the old system chose at run time get fixed numbers, starting at this number. */
export const FIRST_DYNAMIC_PORT = 8080;

/** Maximum number of ports of a task. */
export const MAX_PORTS = 64;

/** Returns ports with valid, unique names. A port without a number is assigned a free one. */
export function portsOf(
  wanted: readonly { readonly name?: string | undefined; readonly number: number }[],
  findings: Findings,
): readonly Port[] {
  if (wanted.length > MAX_PORTS)
    findings.problem(`it has more than ${MAX_PORTS} ports: remove some`);
  const numbers = new Set(wanted.map(({ number }) => number));
  const names = new Set<string>();
  const ports = wanted.slice(0, MAX_PORTS).map(({ name = '', number }, index) => {
    let containerPort = number;
    if (number === 0)
      for (containerPort = FIRST_DYNAMIC_PORT; numbers.has(containerPort); ) containerPort += 1;
    numbers.add(containerPort);
    const asked = dashed(name).slice(0, 15).replace(/-+$/, '');
    const chosen =
      [asked, `port-${containerPort}`].find((free) => /[a-z]/.test(free) && !names.has(free)) ??
      `port-${containerPort}-${index}`;
    names.add(chosen);
    return { name: chosen, containerPort };
  });
  const fixed = ports.filter((_, index) => wanted[index]?.number === 0);
  if (fixed.length > 0)
    findings.note(
      `dynamically assigned ports are now fixed: ${fixed.map(({ containerPort }) => containerPort).join(', ')}`,
    );
  return ports;
}

/**
 * Returns the variables `PORT`, `PORT0`, `PORT1` and so on. Mesos frameworks set them, so programs
 * may rely on them.
 */
export const portVariables = (ports: readonly Port[]): { readonly [name: string]: string } =>
  Object.fromEntries(
    ports.flatMap(({ containerPort }, index) => [
      ...(index === 0 ? [['PORT', String(containerPort)]] : []),
      [`PORT${index}`, String(containerPort)],
    ]),
  );

const ENV_NAME = /^[A-Za-z_][A-Za-z0-9_.-]*$/;

/**
 * Converts environment variables to Kubernetes format. Variables with invalid names are dropped
 * with a note.
 */
export function envOf(
  variables: { readonly [name: string]: string | undefined },
  findings: Findings,
): readonly { readonly name: string; readonly value: string }[] {
  return Object.entries(variables).flatMap(([name, value]) => {
    if (value === undefined) return [];
    if (ENV_NAME.test(name) && !name.startsWith('MEZZO_')) return [{ name, value }];
    findings.note(`variable ${name} is left out: its name is invalid or reserved`);
    return [];
  });
}

const LABEL_KEY =
  /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;
const LABEL_VALUE = /^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$/;

export const isLabel = (name: string, value: string): boolean =>
  LABEL_KEY.test(name) && LABEL_VALUE.test(value);

/** Returns the labels that are valid in Kubernetes. The rest are dropped with a note. */
export function labelsOf(
  labels: { readonly [name: string]: string | undefined },
  findings: Findings,
): { readonly [name: string]: string } {
  const kept: { [name: string]: string } = {};
  for (const [name, value = ''] of Object.entries(labels)) {
    if (/^(HAPROXY_|VIP_|traefik)/i.test(name))
      findings.note(`label ${name} has no effect: use spec.discovery and an Ingress`);
    else if (isLabel(name, value)) kept[name] = value;
    else findings.note(`label ${name} is left out: it is not a valid Kubernetes label`);
  }
  return kept;
}

/**
 * Adds a note about the user that the old job ran as. A Mezzo job needs a numeric user ID, and the
 * importer cannot resolve user names.
 */
export function noteUser(user: string | undefined, findings: Findings): void {
  if (user === undefined || user === '') return;
  findings.note(
    user === 'root' || user === '0'
      ? 'it ran as root: check whether it works as non-root, or use podTemplate'
      : `it ran as user ${user}: set template.runAsUser to the numeric ID of that user`,
  );
}

/** Command that runs `text` in a shell, replacing the image's entry point. */
export const shell = (text: string): readonly string[] => ['/bin/sh', '-c', text];

/**
 * Returns the image to run, or records a problem. `--image` is the fallback for jobs that specify
 * no image. In a valid image name, text between `:` and `/` must be a registry port.
 */
export function imageOf(
  image: string | undefined,
  chosen: string | undefined,
  findings: Findings,
): string {
  refusePlaceholders(image ?? '', 'image', findings);
  const isPossible = (image ?? '')
    .split('/')
    .slice(0, -1)
    .every((part) => /^[^:]*(:\d*)?$/.test(part));
  if (image !== undefined && image !== '' && isPossible) return image;
  if (chosen !== undefined) {
    if (!isPossible) findings.note(`${image} is not a valid image: ${chosen} is used instead`);
    return chosen;
  }
  findings.problem(
    isPossible
      ? 'it has no image; use --image to name an image that contains its programs'
      : `${image} is not a valid image; specify another one with --image`,
  );
  return '';
}
