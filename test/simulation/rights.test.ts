import { expect, test } from '@jest/globals';
import { NODES } from '../../common/schema/kubeKinds.ts';
import {
  API_VERSION,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { startOperatorIn } from '../support/testOperator.ts';

const KEY = { namespace: 'web', name: 'shop' };

test.each([
  ['create', 2],
  ['delete', 0],
])(
  'a job reports a missing permission to %s Pods, and continues within seconds after the permission is granted',
  async (verb, instances) => {
    const clock = new FakeClock();
    const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
    void new GarbageCollector(api, clock, () => 1_000);
    pretendKubelet({ api, startMs: 500 });
    api.create(NODES, nodeOf('node-1', { cpu: '4', memory: '8Gi', pods: '110' }));
    let isMissing = false;
    const kube = directClient(api, 'operator', (what) =>
      isMissing && what.startsWith(`${verb} pods`)
        ? `pods "x" is forbidden: User "mezzo" cannot ${verb} resource "pods" in API group "" in the namespace "web"`
        : undefined,
    );
    const operator = await startOperatorIn(api, clock, { kube });
    const job = () => api.get(SERVICE_JOBS, KEY) as ServiceJobObject;
    const ready = () => job().status?.conditions?.find(({ type }) => type === 'Ready');
    api.create(SERVICE_JOBS, {
      apiVersion: API_VERSION,
      kind: 'ServiceJob',
      metadata: KEY,
      spec: { role: '*', instances: 1, template: { image: 'a', resources: { cpus: 1 } } },
    } as ServiceJobObject);
    await clock.advance(10_000);
    expect(ready()).toMatchObject({ status: 'True' });

    isMissing = true;
    api.patch(SERVICE_JOBS, KEY, 'merge', { spec: { instances } });
    await clock.advance(10 * 60_000);
    expect(ready()).toMatchObject({
      status: 'False',
      message: expect.stringContaining(`Mezzo may not ${verb} pods in namespace web: `),
    });

    isMissing = false;
    await clock.advance(15_000);
    expect(ready()).toMatchObject({
      status: 'True',
      message: `${instances} of ${instances} instances run`,
    });
    await Promise.all([operator.stop(), clock.advance(1_000)]);
  },
);
