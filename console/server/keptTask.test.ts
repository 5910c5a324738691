import { expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS } from '../../common/schema/mezzoKinds.ts';
import { until } from '../../test/support/apiHarness.ts';
import { ConsoleHarness } from '../../test/support/consoleHarness.ts';
import type { TaskDetails } from '../wire.ts';

test('a task whose Pod is kept has its page, with the link to the log store', async () => {
  const operator = {
    logUrl: 'https://logs.test/{namespace}/{job}/{pod}',
    config: { retentionMs: 0 },
    stepsOf: () => [{ afterMs: 10, exitCode: 3 }],
  };
  const all = await ConsoleHarness.start({ may: () => true }, operator);
  try {
    const { api } = all.operator;
    const admin = await all.login({ token: 'admin' });
    const fail = async (name: string): Promise<string> => {
      const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
      const job = { metadata: { name, namespace: 'shop' }, spec: { role: '*', template } };
      api.create(ADHOC_JOBS, job);
      const labelSelector = `${LABEL.job}=${name},${LABEL.kept}=0`;
      const pod = () => api.list(PODS, { labelSelector }).items[0]?.metadata.name ?? '';
      const isShown = async () => pod() !== '' && (await admin.fetch(`task/shop/${pod()}`)).ok;
      await until(`the kept Pod of ${name}`, isShown, 30_000);
      return pod();
    };
    const pod = await fail('report');
    // The feed is ordered, so it is now past the moment at which the first Pod was kept.
    await fail('later');
    expect(await admin.get<TaskDetails>(`task/shop/${pod}`)).toMatchObject({
      row: { state: 'FAILED' },
      logUrl: `https://logs.test/shop/report/${pod}`,
    });
  } finally {
    await all.stop();
  }
}, 90_000);
