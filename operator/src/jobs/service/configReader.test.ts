import { expect, test } from '@jest/globals';
import { SECRETS } from '../../../../common/schema/kubeKinds.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { ConfigReader } from './configReader.ts';

test('two Secrets with the same content have different hashes, so a hash does not reveal the content', async () => {
  const clock = new FakeClock();
  const { api, kube, world } = new OperatorWorld(clock);
  const volumes = ['one', 'two'].map((name) => {
    const secret = { metadata: { name, namespace: 'apps' }, data: { password: 'MTIzNA==' } };
    api.create(SECRETS, secret);
    return { name, mountPath: `/${name}`, secret: { secretName: name } };
  });
  const job: ServiceJobObject = {
    metadata: { name: 'shop', namespace: 'apps' },
    spec: {
      role: 'web',
      template: { image: 'app:1', resources: { cpus: '1' }, volumes },
      update: { followConfig: true },
    },
  };
  const reader = new ConfigReader({ kube, clock, jobs: world.serviceJobs });
  const known = await reader.follow(job);
  const hashes = known?.followed.map(({ hash }) => hash) ?? [];
  expect(hashes).toHaveLength(2);
  expect(new Set(hashes).size).toBe(2);
});
