import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Report } from '../../../cli/src/doctor/decideReport.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import {
  isSuspended,
  QUEUED_KINDS,
  type QueuedObject,
  suspendPatch,
} from '../../../common/schema/queuedKinds.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec, tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { installGate } from '../../../local-cluster/up/gate.ts';
import { renderChart } from '../../../local-cluster/up/renderChart.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { eventually, OperatorCluster, type OperatorProcess } from './operatorCluster.ts';

const TIMEOUT_MS = 600_000;
const helmFlags = ['--set=guests.gangsOf={JobSet,TFJob}'];
const CUSTOM = QUEUED_KINDS.filter(({ kind }) => ['TrainJob', 'TFJob'].includes(kind));
const QUEUED = { 'kueue.x-k8s.io/queue-name': 'main' };
const LIMITED = { ...QUEUED, 'kueue.x-k8s.io/max-exec-time-seconds': '3' };
const POD = {
  restartPolicy: 'Never',
  terminationGracePeriodSeconds: 1,
  containers: [{ name: 'main', image: 'app:1', resources: { requests: { cpu: '10m' } } }],
};
const namespace = 'queued';

let all: OperatorCluster;
let operator: OperatorProcess;

const manifest = (ref: ResourceRef, name: string, metadata: object = {}, suspend = true) => ({
  apiVersion: `${ref.group}/${ref.version}`,
  kind: ref.kind,
  metadata: { name, namespace, labels: QUEUED, ...metadata },
  spec: { ...suspendPatch(ref, suspend).spec, template: { spec: POD } },
});
const read = (ref: ResourceRef, name: string) =>
  all.kube.get<QueuedObject>(ref, { namespace, name });
const apply = (object: object, ...flags: string[]) =>
  all.cluster.kubectl(['apply', '--validate=ignore', '-f', '-', ...flags], JSON.stringify(object));
const tryCreate = (ref: ResourceRef, metadata = {}) =>
  all.kube.create(ref, manifest(ref, 'trial', metadata), { dryRun: true });

async function untilResumed(): Promise<void> {
  for (const ref of [BATCH_JOBS, ...CUSTOM])
    await eventually(
      `a resumed ${ref.kind}`,
      async () => !isSuspended(await tryCreate(ref)) || undefined,
    );
}

function crdOf({ group, version: name, kind, plural }: ResourceRef): object {
  const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  const versions = [{ name, served: true, storage: true, schema: { openAPIV3Schema } }];
  const spec = { group, scope: 'Namespaced', names: { kind, plural }, versions };
  const metadata = { name: `${plural}.${group}` };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata,
    spec,
  };
}

beforeAll(async () => {
  all = await OperatorCluster.start({ chart: true, scheduler: true });
  for (const ref of CUSTOM) await apply(crdOf(ref));
  const parts = ['rbac/operator', 'policy/run-limits'].map(
    (name) => `--show-only=templates/${name}.yaml`,
  );
  await all.cluster.apply(await renderChart([...helmFlags, ...parts]));
  const [labels, annotations] = [{ 'mezzo.dev/admit': 'true' }, { 'mezzo.dev/queues': 'main=*' }];
  await all.kube.create(NAMESPACES, { metadata: { name: namespace, labels, annotations } });
  await all.kube.create(NAMESPACES, {
    metadata: { name: 'defaulted', labels, annotations: { 'mezzo.dev/queues': 'a=*, default=*' } },
  });
  await all.kube.create(NAMESPACES, { metadata: { name: 'admitted', labels } });
  await all.kube.create(NAMESPACES, { metadata: { name: 'counted', annotations } });
}, TIMEOUT_MS);

afterAll(() => all?.stop());

function resumeSuite(gate: string): void {
  test.each([BATCH_JOBS, ...CUSTOM])(
    'a $kind runs however often it is applied, until a person suspends it',
    async (ref) => {
      for (const isOnServer of [true, false]) {
        const name = `${gate}-${isOnServer}`;
        const applied = async () => {
          await apply(manifest(ref, name), `--server-side=${isOnServer}`);
          return isSuspended(await read(ref, name));
        };
        expect([await applied(), await applied()]).toEqual([false, false]);
        const patch = JSON.stringify(suspendPatch(ref, true));
        await all.cluster.kubectl([
          'patch',
          '-n',
          namespace,
          ref.plural,
          name,
          '--type=merge',
          '-p',
          patch,
        ]);
        expect(await applied()).toBe(true);
      }
    },
    TIMEOUT_MS,
  );

  test(
    'helm upgrade neither conflicts nor suspends',
    async () => {
      const [name, dir] = [`${gate}-helm`, join(all.cluster.dir, `chart-${gate}`)];
      await mkdir(join(dir, 'templates'), { recursive: true });
      await writeFile(join(dir, 'Chart.yaml'), '{apiVersion: v2, name: job, version: 1.0.0}');
      await writeFile(join(dir, 'templates/job.yaml'), JSON.stringify(manifest(BATCH_JOBS, name)));
      const { helm } = await ensureAssets(['helm']);
      for (const verb of ['install', 'upgrade'])
        await exec(helm, [
          verb,
          name,
          dir,
          '-n',
          namespace,
          '--kubeconfig',
          all.cluster.kubeconfigPath,
        ]);
      expect(isSuspended(await read(BATCH_JOBS, name))).toBe(false);
    },
    TIMEOUT_MS,
  );

  test('an apply suspends a Job that was not created suspended', async () => {
    for (const suspend of [false, true]) await apply(manifest(BATCH_JOBS, gate, {}, suspend));
    expect(isSuspended(await read(BATCH_JOBS, gate))).toBe(true);
  });

  const ownedBy = (kind: string) => ({
    ownerReferences: [{ apiVersion: 'a/v1', kind, name: 'a', uid: 'a' }],
  });
  test.each([
    [ownedBy('CronJob'), false],
    [ownedBy('JobSet'), true],
    [{ labels: {} }, true],
    [{ namespace: 'admitted' }, true],
    [{ namespace: 'counted' }, true],
  ])('a new Job with %j has suspend: %s', async (metadata, expected) => {
    expect(isSuspended(await tryCreate(BATCH_JOBS, metadata))).toBe(expected);
  });

  test.each([BATCH_JOBS, ...CUSTOM])(
    'a $kind that needs a queue joins the default one',
    async (ref) => {
      const created = async (metadata: object, suspend: boolean) => {
        const written = manifest(ref, 'trial', { namespace: 'defaulted', ...metadata }, suspend);
        const object = await all.kube.create<QueuedObject>(ref, written, { dryRun: true });
        return [object.metadata.labels?.['kueue.x-k8s.io/queue-name'], isSuspended(object)];
      };
      const limited = { labels: { 'kueue.x-k8s.io/max-exec-time-seconds': '3' } };
      expect(await created({ labels: undefined }, true)).toEqual(['default', false]);
      expect(await created(limited, false)).toEqual(['default', false]);
      expect(await created({}, true)).toEqual(['main', false]);
      expect(await created({ labels: undefined }, false)).toEqual([undefined, false]);
      expect(await created({ ...limited, namespace }, true)).toEqual([undefined, true]);
    },
  );
}

(hasKubernetes(34) ? describe : describe.skip)('the policy, while no operator runs', () => {
  beforeAll(async () => {
    await installGate(all.cluster, { helmFlags });
    await untilResumed();
  }, TIMEOUT_MS);
  afterAll(() => all.cluster.kubectl(['delete', 'mutatingadmissionpolicybindings', '--all']));
  resumeSuite('policy');
});

describe('the webhook and the operator', () => {
  beforeAll(async () => {
    await installGate(all.cluster, { helmFlags, webhook: true });
    operator = await all.startOperator('operator', ['--lease-seconds=60']);
    await untilResumed();
  }, TIMEOUT_MS);
  resumeSuite('webhook');

  test(
    'at the limit on run time a Job fails, another kind is suspended, and a Pod is evicted',
    async () => {
      const name = 'limited';
      await apply(manifest(BATCH_JOBS, name, { labels: LIMITED }));
      const single = { metadata: { name, namespace, labels: LIMITED }, spec: POD };
      await all.kube.create(PODS, single);
      for (const ref of CUSTOM) {
        const { apiVersion, kind, metadata } = await all.kube.create<QueuedObject>(
          ref,
          manifest(ref, name, { labels: LIMITED }),
        );
        const ownerReferences = [{ apiVersion, kind, name, uid: metadata.uid, controller: true }];
        await apply({
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: ref.plural, namespace, ownerReferences },
          spec: POD,
        });
        await eventually(
          `a suspended ${kind}`,
          async () => isSuspended(await read(ref, name)) || undefined,
        );
      }
      const wait = (...args: string[]) =>
        all.cluster.kubectl(['wait', '-n', namespace, '--timeout=60s', ...args]);
      await wait(`job/${name}`, '--for=condition=Failed');
      await wait(`pod/${name}`, '--for=delete');
    },
    TIMEOUT_MS,
  );

  test(
    'kubectl shows on a Job which key of Kueue is not honoured',
    async () => {
      const labels = { ...QUEUED, 'kueue.x-k8s.io/priorty': 'high' };
      await apply(manifest(BATCH_JOBS, 'typo', { labels }));
      await eventually('the event', async () => {
        const shown = await all.cluster.kubectl(['events', '-n', namespace, '--for=job/typo']);
        return /KueueSettingIgnored.*priorty/.test(shown) || undefined;
      });
    },
    TIMEOUT_MS,
  );

  test('the operator may record the run time of a limited object, and change nothing else', async () => {
    const impersonate = { user: 'system:serviceaccount:mezzo-system:mezzo-operator' };
    const metadata = { annotations: { 'mezzo.dev/run-time': '{}' } };
    for (const ref of [BATCH_JOBS, ...CUSTOM]) {
      const patch = (name: string, spec = {}) =>
        all.kube.patch(
          ref,
          { namespace, name },
          'merge',
          { metadata, spec },
          { dryRun: true, impersonate },
        );
      await patch('limited');
      await expect(patch('limited', { parallelism: 2 })).rejects.toThrow('may only record');
      await expect(patch('webhook-true')).rejects.toThrow('may stop only');
    }
  });

  test(
    'role tree and doctor show what runs in *, and doctor what is suspended',
    async () => {
      const { kubectl } = await ensureAssets(['kubectl']);
      const PATH = `${dirname(kubectl)}:${process.env['PATH']}`;
      const env = { ...process.env, PATH, KUBECONFIG: all.cluster.kubeconfigPath };
      const mezzo = async (...args: string[]) =>
        (await tryExec(process.execPath, [join(REPOSITORY, 'cli/mezzo.mjs'), ...args], { env }))
          .stdout;
      expect(await mezzo('role', 'tree')).toMatch(
        /^\* +1 .*Role \* has no limit, and holds cpus \d/ms,
      );
      const { findings } = JSON.parse(await mezzo('doctor', '-o', 'json')) as Report;
      const found = findings.flatMap(({ check, cases }) =>
        cases.map(({ where }) => `${check} ${where}`),
      );
      expect(found).toContain('OutsideQueues Job queued/webhook-helm');
      expect(found).toContain('KueueSettingIgnored Job queued/typo');
      expect(found).toContain('SuspendedInQueue TFJob queued/webhook-true');
    },
    TIMEOUT_MS,
  );

  test('without an operator, a new suspended Job is refused, and a person can suspend one', async () => {
    await all.kill(operator);
    await expect(tryCreate(BATCH_JOBS)).rejects.toThrow('resume.mezzo.dev');
    expect(isSuspended(await tryCreate(BATCH_JOBS, { labels: {} }))).toBe(true);
    const key = { namespace, name: 'webhook-helm' };
    await all.kube.patch(BATCH_JOBS, key, 'merge', suspendPatch(BATCH_JOBS, true));
  });
});
