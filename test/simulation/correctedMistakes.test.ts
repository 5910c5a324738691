import { expect, test } from '@jest/globals';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import {
  API_VERSION,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { startOperatorIn } from '../support/testOperator.ts';

const KEY = { namespace: 'shop', name: 'web' };
const WEB: ObjectSpec = [ROLES, 'web', { path: 'web' }];

/** An object as a user writes it: kind, name and spec. */
type ObjectSpec = readonly [ref: ResourceRef, name: string, spec: object];

interface Mistake {
  readonly what: string;
  readonly written: readonly ObjectSpec[];
  /** A substring of the job's status message. */
  readonly told: string;
  readonly corrected: ObjectSpec;
}

const MISTAKES: readonly Mistake[] = [
  {
    what: 'a limit below one instance',
    written: [WEB, [QUOTAS, 'web', { role: 'web', limits: { cpus: '20m' } }]],
    told: 'the limit of role `web` is 20m',
    corrected: [QUOTAS, 'web', { limits: { cpus: '2' } }],
  },
  {
    what: 'a guarantee that takes all capacity',
    written: [
      WEB,
      [ROLES, 'db', { path: 'db' }],
      [QUOTAS, 'db', { role: 'db', guarantees: { cpus: '4' } }],
    ],
    told: 'that is guaranteed to role db',
    corrected: [QUOTAS, 'db', { guarantees: { cpus: '1' } }],
  },
  {
    what: 'a role that does not exist',
    written: [],
    told: 'spec.role `web` does not exist',
    corrected: WEB,
  },
  {
    what: 'a role for another namespace',
    written: [[ROLES, 'web', { path: 'web', namespaces: ['shopp'] }]],
    told: 'may not be used from namespace shop',
    corrected: [ROLES, 'web', { namespaces: ['shop'] }],
  },
  {
    what: 'a role without the tier',
    written: [[ROLES, 'web', { path: 'web', tiers: ['revocable'] }]],
    told: 'spec.tier `production` is not allowed',
    corrected: [ROLES, 'web', { tiers: ['production'] }],
  },
];

test.each(MISTAKES)(
  'a job reports $what, and starts within seconds after the mistake is corrected',
  async ({ written, told, corrected }) => {
    const clock = new FakeClock();
    const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
    pretendKubelet({ api, startMs: 500 });
    api.create(NODES, nodeOf('node-1', { cpu: '4', memory: '8Gi', pods: '110' }));
    const write = ([ref, name, spec]: ObjectSpec): void => {
      const isThere = [...api.all(ref)].some(({ metadata }) => metadata.name === name);
      if (isThere) api.patch(ref, { name }, 'merge', { spec });
      else
        api.create(ref, {
          apiVersion: API_VERSION,
          kind: ref.kind,
          metadata: { name },
          spec,
        } as KubeObject);
    };
    const operator = await startOperatorIn(api, clock);
    for (const object of written) write(object);
    await clock.advance(10_000);
    api.create(SERVICE_JOBS, {
      apiVersion: API_VERSION,
      kind: 'ServiceJob',
      metadata: KEY,
      spec: {
        role: 'web',
        tier: 'production',
        instances: 1,
        template: { image: 'a', resources: { cpus: 1 } },
      },
    } as ServiceJobObject);
    // Long enough for every back-off to reach its longest pause.
    await clock.advance(10 * 60_000);
    const status = () => (api.get(SERVICE_JOBS, KEY) as ServiceJobObject).status;
    expect(status()?.conditions?.find(({ type }) => type === 'Ready')?.message).toContain(told);

    write(corrected);
    await clock.advance(10_000);
    expect(status()?.counts?.running).toBe(1);
    await Promise.all([operator.stop(), clock.advance(1_000)]);
  },
);
