import { expect, test } from '@jest/globals';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { QUOTAS, ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { plainWorld } from './exampleWorld.ts';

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
    const world = plainWorld([4]);
    await world.startLeader();
    for (const object of written) world.put(...object);
    await world.clock.advance(10_000);
    const template = { image: 'a', resources: { cpus: 1 } };
    world.make(SERVICE_JOBS, 'shop/web', { role: 'web', tier: 'production', template });
    // Long enough for every back-off to reach its longest pause.
    await world.clock.advance(10 * 60_000);
    expect(world.reportOf('shop/web')).toContain(told);

    world.put(...corrected);
    await world.clock.advance(10_000);
    expect(world.serviceStatus('shop/web').counts?.running).toBe(1);
  },
);

test.each([
  ['create', 2],
  ['delete', 0],
])(
  'a job reports a missing permission to %s Pods, and continues within seconds after the permission is granted',
  async (verb, instances) => {
    const world = plainWorld([4]);
    let isMissing = false;
    const kube = directClient(world.api, 'operator', (what) =>
      isMissing && what.startsWith(`${verb} pods`)
        ? `pods "x" is forbidden: User "mezzo" cannot ${verb} resource "pods" in API group "" in the namespace "web"`
        : undefined,
    );
    await world.startLeader({ kube });
    const ready = () => world.conditionOf(SERVICE_JOBS, 'web/shop');
    const template = { image: 'a', resources: { cpus: 1 } };
    world.make(SERVICE_JOBS, 'web/shop', { role: '*', instances: 1, template });
    await world.clock.advance(10_000);
    expect(ready()).toMatchObject({ status: 'True' });

    isMissing = true;
    world.editService('web/shop', { instances });
    await world.clock.advance(10 * 60_000);
    expect(ready()).toMatchObject({
      status: 'False',
      message: expect.stringContaining(`Mezzo may not ${verb} pods in namespace web: `),
    });

    isMissing = false;
    await world.clock.advance(15_000);
    expect(ready()).toMatchObject({
      status: 'True',
      message: `${instances} of ${instances} instances run`,
    });
  },
);
