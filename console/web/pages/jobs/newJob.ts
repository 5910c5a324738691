import { type AdhocJobObject, API_VERSION } from '../../../../common/schema/mezzoKinds.ts';
import type { Field, Values } from '../../actions/plan.ts';

const FIELDS: readonly Field[] = [
  {
    name: 'kind',
    label: 'Kind',
    value: 'ServiceJob',
    options: [
      ['ServiceJob', 'ServiceJob: keeps running'],
      ['AdhocJob', 'AdhocJob: runs once'],
      ['CronJob', 'CronJob: runs on a schedule'],
    ],
  },
  { name: 'name', label: 'Name', value: '' },
  { name: 'namespace', label: 'Namespace', value: 'default' },
  { name: 'role', label: 'Role', value: '' },
  { name: 'image', label: 'Image', value: 'busybox:1.36' },
  { name: 'instances', label: 'Instances', value: '1', kind: 'number' },
  { name: 'cpus', label: 'CPU', value: '100m' },
  { name: 'mem', label: 'Memory', value: '32Mi' },
  { name: 'port', label: 'Port (optional)', value: '', kind: 'number' },
  { name: 'schedule', label: 'Schedule', value: '0 * * * *' },
  { name: 'command', label: 'Shell command (optional)', value: '', kind: 'lines' },
];
const ONLY_FOR: Values = { port: 'ServiceJob', schedule: 'CronJob' };

/** `jobs` are keys or names. */
function unusedName(stem: string, jobs: readonly string[]): string {
  const names = new Set(jobs.map((key) => key.split('/').at(-1)));
  let name = stem;
  // The name of a job has at most 40 characters.
  for (let count = 2; names.has(name); count += 1) name = `${stem.slice(0, 36)}-${count}`;
  return name;
}

/** The copy has no labels or owners, by which a CronJob or a GitOps tool would count it as its own. */
export const copyOf = ({ metadata, spec }: AdhocJobObject, jobs: readonly string[]): object => ({
  apiVersion: API_VERSION,
  kind: 'AdhocJob',
  metadata: {
    name: unusedName(metadata.name, [...jobs, metadata.name]),
    namespace: metadata.namespace,
  },
  spec,
});

/** Returns the fields of the form, with defaults that run: an unused name and an existing role. */
export function newJobFields(
  typed: Values,
  known: { readonly jobs: readonly string[]; readonly roles: readonly string[] },
): readonly Field[] {
  const { kind = 'ServiceJob', image } = typed;
  const example = kind === 'ServiceJob' ? 'while true; do date; sleep 10; done' : 'date';
  // The example must not replace the entry point of the user's own image.
  const values: Values = {
    name: unusedName('my-job', known.jobs),
    role: known.roles[0] ?? '',
    command: image === undefined ? example : '',
    ...typed,
  };
  return FIELDS.filter((field) => (ONLY_FOR[field.name] ?? kind) === kind).map((field) => ({
    ...field,
    value: values[field.name] ?? field.value,
  }));
}

/** Other text stays as it is, so that the API server names the invalid field. */
const integer = (text = ''): number | string => (/^\d+$/.test(text) ? Number(text) : text);

/** Builds the manifest from the fields of the form. */
export function newJob(fields: readonly Field[]): object {
  const values = Object.fromEntries(fields.map((field) => [field.name, field.value.trim()]));
  const { kind, name, namespace, role, image, instances, cpus, mem, port, schedule, command } =
    values;
  const spec = {
    role,
    instances: integer(instances),
    ...(port ? { discovery: { enabled: true } } : {}),
    template: {
      image,
      ...(command ? { command: ['sh', '-c', command] } : {}),
      ...(port ? { ports: [{ name: 'main', containerPort: integer(port) }] } : {}),
      resources: { cpus, mem },
    },
  };
  return {
    apiVersion: API_VERSION,
    kind,
    metadata: { name, namespace },
    spec: kind === 'CronJob' ? { schedule, jobTemplate: { spec } } : spec,
  };
}
