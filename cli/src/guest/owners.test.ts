import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ADMISSION_GATE } from '../../../common/model/guest.ts';
import { mezzoWith } from '../../../test/support/fakeKubectl.ts';
import { namespaceIn, ownedPod } from '../../../test/support/ownedPod.ts';
import type { Cluster, Manifest } from '../cluster.ts';
import type { CommandEntry, Options } from '../command.ts';
import { LIST_COMMAND } from '../job/listCommand.ts';
import { STATUS_COMMAND } from '../job/statusCommand.ts';
import { WHY_COMMAND } from '../job/whyCommand.ts';
import type { KubeObject } from '../objects.ts';
import { tryWorkload } from './tryWorkload.ts';

const object = (apiVersion: string, title: string, more = {}, parent = '') => {
  const [[kind = '', name = ''], [ofKind, ofName]] = [title.split('/'), parent.split('/')];
  const ownerReferences = parent
    ? [{ kind: ofKind, name: ofName, uid: parent, controller: true }]
    : [];
  return {
    apiVersion,
    kind,
    metadata: { name, namespace: 'apps', uid: title, ownerReferences },
    ...more,
  };
};

const OBJECTS: Readonly<Record<string, readonly object[]>> = {
  namespaces: [namespaceIn('shop', { admits: true }), { metadata: { name: 'plain' } }],
  pods: [
    ownedPod('web-a'),
    ownedPod('web-b', { gates: [ADMISSION_GATE] }),
    ownedPod('head', { owner: 'RayCluster/tune-x' }),
    ownedPod('step', { owner: 'Workflow/etl' }),
    ownedPod('uncounted', { namespace: 'plain', owner: 'Job/uncounted' }),
  ],
  'podsets.mezzo.dev': [
    object('mezzo.dev/v1alpha1', 'PodSet/a', {
      spec: { owner: { kind: 'Deployment', name: 'web' }, role: 'shop/web', tier: 'production' },
      status: { pending: { instances: 1, summary: 'no node fits' } },
    }),
  ],
  'deployments.apps': [object('apps/v1', 'Deployment/web', { spec: { replicas: 2 } })],
  'cronjobs.batch': [object('batch/v1', 'CronJob/web', { spec: { schedule: '@daily' } })],
  'jobs.batch': [
    object(
      'batch/v1',
      'Job/web-1',
      { status: { conditions: [{ type: 'Complete', status: 'True' }] } },
      'CronJob/web',
    ),
    object('batch/v1', 'Job/tune', {}, 'RayJob/tune'),
  ],
  'rayjobs.ray.io': [object('ray.io/v1', 'RayJob/tune', { status: { rayClusterName: 'tune-x' } })],
  'rayclusters.ray.io': [object('ray.io/v1', 'RayCluster/tune-x', {}, 'RayJob/tune')],
  'mpijobs.kubeflow.org': [
    object('kubeflow.org/v2beta1', 'MPIJob/pi', { spec: { runPolicy: { suspend: true } } }),
  ],
};

async function read(reference: string) {
  const [resource = '', name] = reference.split('/');
  if (resource === 'statefulsets.apps') throw new Error(`${resource} is forbidden: User "ann"`);
  const all = (OBJECTS[resource] ?? []) as readonly KubeObject[];
  return all.filter(({ metadata }) => metadata.name === (name ?? metadata.name));
}
const methods = {
  list: read,
  find: read,
  namespace: async () => 'apps',
  resources: async () => Object.keys(OBJECTS),
};
const cluster = methods as unknown as Cluster;
const run = async (command: CommandEntry, name: string, options: Options = {}) =>
  (await command.run({ cluster, args: [name], options, now: new Date() }))?.text.replace(
    / +/g,
    ' ',
  );

test('job list has one row for each workload that a role pays for', async () => {
  expect((await run(LIST_COMMAND, '', { allNamespaces: true }))?.split('\n').slice(1)).toEqual([
    'apps web Deployment shop/web production 1/2 1 InstancesPending -',
    'apps web-1 Job - - - 0 Succeeded -',
    'apps web CronJob.batch - - - - Scheduled -',
    'apps pi MPIJob - - 0/0 0 Suspended -',
    'apps tune RayJob shop preemptible 1/1 0 Running -',
    'apps etl Workflow shop preemptible 1/1 0 Running -',
  ]);
});

test.each([
  [undefined, ''],
  ['all', ''],
  ['cronjob', ''],
  ['deploy', 'deployment.apps/web'],
  ['CronJob.batch', 'cronjob.batch/web'],
])('job list -o name with the kind %s prints "%s"', async (kind, names) => {
  expect(await run(LIST_COMMAND, '', { output: 'name', kind })).toBe(names);
});

test.each([
  ['deploy/web', /^Deployment web: 1\/2 running, role shop\/web.*no node fits.*web-a node-1/s],
  ['cronjob/web', /^CronJob web: schedule @daily.*web-1 Job/s],
  ['tune', /^RayJob tune: 1\/1 running.*head node-1/s],
])('job status %s', async (name, text) => {
  expect(await run(STATUS_COMMAND, name)).toMatch(text);
});

test('job status asks which of two objects is meant', async () => {
  await expect(run(STATUS_COMMAND, 'web')).rejects.toThrow(
    'deployment.apps/web or cronjob.batch/web',
  );
});

test('job why says how to resume a suspended object', async () => {
  expect(await run(WHY_COMMAND, 'pi')).toBe(
    `MPIJob pi is suspended, so it creates no Pods; to resume it: kubectl patch mpijob.kubeflow.org/pi -n apps --type=merge -p '{"spec":{"runPolicy":{"suspend":false}}}'`,
  );
});

test('task logs reads the started Pods of a Deployment', async () => {
  const script = `case "$1 $2" in
  'get pods') echo '${JSON.stringify({ items: OBJECTS['pods'] })}' ;;
  logs*) echo "[pod/$4/app] hello" ;;
esac`;
  expect(await mezzoWith(script, { args: ['task', 'logs', 'deploy/web'] })).toMatchObject({
    code: 0,
    stdout: 'web-a app hello\n',
  });
});

test('a workload without its CRD still gets the defaults of its Pods', async () => {
  const tryOut = async ({ text }: Manifest) => {
    if (text.includes('JobSet')) throw new Error('no matches for kind "JobSet"');
    return [{ spec: { containers: [], priority: 7 } }];
  };
  const written = object('jobset.x-k8s.io/v1alpha2', 'JobSet/a', {
    spec: { jobs: [{ spec: { containers: [] } }] },
  });
  expect(
    await tryWorkload({ ...methods, tryOut } as unknown as Cluster, written, { source: 'a.yaml' }),
  ).toMatchObject({
    object: { spec: { jobs: [{ spec: { priority: 7 } }] } },
    notes: [expect.stringContaining('lacks the kind JobSet')],
  });
});

test.each([object('batch/v1', 'Job/a'), object('mezzo.dev/v1alpha1', 'AdhocJob/a')])(
  'what-if names the file of a $kind that kubectl refuses',
  async (written) => {
    const folder = await mkdtemp(join(tmpdir(), 'mezzo-what-if-'));
    const file = join(folder, 'a.json');
    await writeFile(file, JSON.stringify(written));
    const script = `case "$*" in
  apply*) echo 'error: error validating "STDIN": unknown field' >&2; exit 1 ;;
esac`;
    const { stderr } = await mezzoWith(script, { args: ['what-if', '-f', file, '-n', 'ml'] });
    await rm(folder, { recursive: true });
    expect(stderr).toContain(`error validating "${file}": unknown field`);
  },
);

test('what-if tries a workload in the namespace of -n, and skips other objects', async () => {
  const objects = [object('v1', 'Service/a'), object('batch/v1', 'Job/a')];
  const script = `case "$*" in
  apply*) cat >&2; exit 1 ;;
esac`;
  const input = objects.map((each) => JSON.stringify(each)).join('\n');
  const { stderr } = await mezzoWith(script, { args: ['what-if', '-f', '-', '-n', 'ml'], input });
  expect(stderr).toContain('"kind":"Job","metadata":{"namespace":"ml"');
});
