import { expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { DEFAULT_SHARING } from '../../../common/model/sharing.ts';
import { QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { codeBlocksIn } from '../../support/codeBlocks.ts';
import { Deployment } from './controllers.ts';
import { isGated, isRunning } from './guestFacts.ts';
import { withRequests } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const [APPLY = ''] = codeBlocksIn('docs/guide/teams.md', 'sh');
const MANIFESTS = loadAll(APPLY.split(/'?YAML'?\n/)[1] ?? '') as readonly {
  kind: string;
  metadata: { name: string };
  spec: object;
}[];
const POD = { podSpec: withRequests({ cpu: '500m', memory: '32Mi' }) };

test.each(['Guarantee', 'FairShare'] as const)(
  'with the manifests of the guide to teams, a lent guarantee comes back under %s',
  async (reclaim) => {
    const config = { sharing: { ...DEFAULT_SHARING, reclaim } };
    const world = await GuestWorld.start({ nodes: [2, 2], roles: {}, closesRoles: true, config });
    for (const { kind, metadata, spec } of MANIFESTS)
      world.make(kind === 'Role' ? ROLES : QUOTAS, metadata.name, spec);
    for (const team of ['shop', 'data']) {
      world.namespace(team, team, 'admitted');
      world.protectStateful(team);
      await world.until(() => world.conditionOf(QUOTAS, team)?.status === 'True');
    }
    const podsOf = (team: string) => world.live.filter((pod) => pod.metadata.namespace === team);
    const running = (team: string) => podsOf(team).filter(isRunning).length;

    await world.deploy('data/work', 8, POD);
    expect(running('data')).toBe(8);
    world.run(Deployment, 'shop/work', 5, POD);
    await world.pass(280);
    expect(running('shop')).toBe(0);
    await world.pass(60);
    expect([running('shop'), running('data')]).toEqual([5, 3]);
    expect(podsOf('data').filter(isGated)).toHaveLength(5);
  },
);
