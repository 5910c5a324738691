import { expect, test } from '@jest/globals';
import { FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import { clusterSteps } from '../clusterSteps.ts';
import { resubscription } from '../requests.ts';
import { eventsIn, upgradeFrom } from '../upgradedCluster.ts';

// In this cluster, the namespace `default` has the role `shop`, and runs work in five other roles.

test('an upgrade without the commands of the doctor stops no Pod, changes no charge and cuts off no framework', async () => {
  const cluster = await upgradeFrom('8c42a8d9', { skipsSteps: true });
  const { statusOf, pass } = clusterSteps(() => cluster);
  try {
    const keeper = resubscription('mezzo-1-0000', { name: 'keeper', role: 'eng/batch' }, [
      'eng/batch',
    ]);
    await cluster.subscribe(keeper, 'system:serviceaccount:default:keeper');
    // This framework has a volume, but no task.
    const capabilities = [{ type: 'MULTI_ROLE' }, { type: 'RESERVATION_REFINEMENT' }];
    const counter = await cluster.subscribe(
      resubscription('mezzo-2-0000', {
        name: 'persistent-counter',
        roles: ['eng/batch'],
        capabilities,
      }),
      'system:serviceaccount:default:platform',
    );
    await pass(30);
    expect(await eventsIn(counter)).toContain('"persistence":{"id":"counter"');
    expect(statusOf(FRAMEWORKS, 'default/mezzo-1-0000')).toMatchObject({
      connected: true,
      allowances: [{ role: 'eng/batch', tasks: 2 }],
    });
    const changes = cluster.changesExcept([/status\.\S+: nothing became /]);
    const ofCharges = /^Role \S+: status\.(allocated|tasks)/;
    expect(
      changes.filter((change) => ofCharges.test(change) || /^Pod .*deletion/.test(change)),
    ).toEqual([]);
    expect([cluster.created, cluster.illegal]).toEqual([[], []]);
  } finally {
    await cluster.stop();
  }
});
