import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { dump, load } from 'js-yaml';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { type ExecResult } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { judge, loadExamples } from '../crds/examples.ts';
import { RawApi } from '../crds/rawApi.ts';

type Helm = (version: 'helm' | 'helm3', ...args: readonly string[]) => Promise<ExecResult>;

const CHART = join(REPOSITORY, 'charts', 'mezzo');
const JOBS = '/apis/mezzo.dev/v1alpha1/namespaces/default/servicejobs';
const TEMPLATE = { image: 'app:1', resources: { cpus: '1' } };
const LATER_SPEC = {
  later: 'a',
  tier: 'gold',
  template: { ...TEMPLATE, later: 'b', ports: [{ name: 'http', containerPort: 80, later: 'c' }] },
};

const jobOf = (name: string, spec: object) => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name },
  spec: { role: 'web', template: TEMPLATE, ...spec },
});

/** Writes a chart whose ServiceJob has the field `later` in each of its objects, and one more tier. */
async function writeLaterChart(folder: string): Promise<void> {
  await cp(CHART, folder, { recursive: true });
  const edit = async (file: string, change: (key: string, value: never) => unknown) => {
    const path = join(folder, 'files', file);
    const json = JSON.stringify(load(await readFile(path, 'utf8')), change as never);
    await writeFile(path, dump(JSON.parse(json)));
  };
  await edit('crds/mezzo.dev_servicejobs.yaml', (key, value: string[]) => {
    if (key === 'enum' && value.includes('production')) return [...value, 'gold'];
    return key === 'properties' ? { ...(value as object), later: { type: 'string' } } : value;
  });
  await edit('generated/known-fields.yaml', (key, value: string) =>
    key === 'expression' ? value.replaceAll('k in [', "k in ['later', ") : value,
  );
}

/** Tests a rollback from a later release to today's chart. Needs a cluster without a release. */
export function describeLaterRelease(cluster: () => TestCluster, helm: Helm): void {
  const api = () => new RawApi(cluster().kubeconfigPath);
  /** Returns the error of `kubectl apply`, or an empty text. */
  const refusalOf = (job: object, ...flags: string[]): Promise<string> =>
    cluster()
      .kubectl(['apply', '-f', '-', ...flags], JSON.stringify(job))
      .then(() => '', errorMessage);
  /** CRDs and policies take effect a moment after they are stored. */
  const untilCreation = (spec: object, outcome: RegExp) =>
    waitFor(
      `the answer ${outcome}`,
      async () => {
        const { body } = await api().call('POST', `${JOBS}?dryRun=All`, jobOf('probe', spec));
        return outcome.test((body['message'] as string | undefined) ?? 'accepted') || undefined;
      },
      { timeoutMs: 60_000 },
    );

  describe.each(['helm3', 'helm'] as const)(
    'after a rollback from a later release by %s',
    (version) => {
      const name = `stored-${version}`;
      const succeeds = async (...args: string[]) =>
        expect(await helm(version, ...args)).toEqual(expect.objectContaining({ code: 0 }));

      test('every field that the later release stored survives writes to the object', async () => {
        const later = join(cluster().dir, `later-${version}`);
        await writeLaterChart(later);
        await succeeds('install', 'kept', CHART, '--create-namespace', '--take-ownership');
        await succeeds('upgrade', 'kept', later);
        await untilCreation(LATER_SPEC, /accepted/);
        await api().call('POST', JOBS, jobOf(name, LATER_SPEC));
        const patch = (change: object, ...flags: string[]) =>
          cluster().kubectl([
            'patch',
            'sj',
            name,
            '--type=merge',
            '-p',
            JSON.stringify(change),
            ...flags,
          ]);
        await patch({ status: { later: 'd' } }, '--subresource=status');

        await succeeds('rollback', 'kept', '1');
        await untilCreation({ tier: 'gold' }, /Unsupported value: "gold"/);
        expect((await api().call('GET', `${JOBS}/${name}`)).body['spec']).toMatchObject(LATER_SPEC);
        await untilCreation({ later: 'a' }, /unknown field "spec.later"/);
        await patch({ spec: { instances: 2 } });
        await patch({ status: { observedGeneration: 2 } }, '--subresource=status');
        expect((await api().call('GET', `${JOBS}/${name}`)).body).toMatchObject({
          spec: { ...LATER_SPEC, instances: 2 },
          status: { later: 'd' },
        });
        await expect(patch({ spec: { instancse: 3 } })).rejects.toThrow(
          'unknown field "spec.instancse";',
        );
      }, 300_000);

      if (version === 'helm') testTodaysChart(cluster, refusalOf);

      test('the object can be deleted', async () => {
        await cluster().kubectl(['delete', 'sj', name]);
        await succeeds('uninstall', 'kept', '--no-hooks');
      }, 120_000);
    },
  );
}

function testTodaysChart(
  cluster: () => TestCluster,
  refusalOf: (job: object, ...flags: string[]) => Promise<string>,
): void {
  test('kubectl apply refuses misspelt fields, and names each', async () => {
    const ports = [{ name: 'http', containerPort: 80, protocoll: 'TCP' }];
    const job = jobOf('misspelt', { instancse: 2, template: { ...TEMPLATE, ports } });
    for (const flag of ['--server-side=false', '--server-side'])
      expect(await refusalOf(job, flag)).toContain(
        'unknown field "spec.instancse", unknown field "spec.template.ports[].protocoll"',
      );
  }, 120_000);

  test("the chart's CRDs and policy judge every example as those in crds/ do", async () => {
    const api = new RawApi(cluster().kubeconfigPath);
    const wrong: string[] = [];
    for (const example of loadExamples()) {
      const { status, body } = await judge(api, example);
      const message = (body['message'] as string | undefined) ?? '';
      const isRight =
        example.verdict === 'accepted'
          ? status < 300
          : status >= 400 && example.expected.every((text) => message.includes(text));
      if (!isRight) wrong.push(`${example.name}: ${message}`);
    }
    expect(wrong).toEqual([]);
  }, 120_000);
}
