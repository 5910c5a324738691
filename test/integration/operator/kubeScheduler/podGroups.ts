import { afterEach, beforeEach, expect } from '@jest/globals';
import { QUOTAS, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { testFrom } from '../../../support/kubernetesVersion.ts';
import type { OperatorCluster } from '../operatorCluster.ts';
import { expectOnNominatedNodes, GuestStage, untilPasses } from './guestStage.ts';
import { deployment, indexedJob, podTemplate } from './workloads.ts';

const podGroup = (name: string, minCount: number) => ({
  apiVersion: 'scheduling.k8s.io/v1beta1',
  kind: 'PodGroup',
  metadata: { name },
  spec: { schedulingPolicy: { gang: { minCount } } },
});

/** The limit of the role `shop` allows three such Pods. */
const IN_SHOP = { cpu: '200m', annotations: { 'mezzo.dev/role': 'shop' } };
const memberOf = (podGroupName: string) =>
  podTemplate(podGroupName, { ...IN_SHOP, spec: { schedulingGroup: { podGroupName } } });

export function podGroupTests(cluster: () => OperatorCluster): void {
  let stage: GuestStage;
  beforeEach(async () => {
    stage = new GuestStage(cluster());
    await cluster().change(QUOTAS, 'shop', { spec: { limits: { cpus: '600m' } } });
  });
  afterEach(() => stage.clear());

  testFrom(37)(
    'a gang waits for its PodGroup, then for quota for all, and starts whole',
    async () => {
      const filler = await stage.create(deployment(podTemplate('before', IN_SHOP), 1));
      await stage.pods('before', { Running: 1 });
      await stage.create(indexedJob(memberOf('ring'), 3));
      const [pod] = await stage.pods('ring', { Gated: 3 });
      await stage.described(pod, /PodGroup ring does not exist/);
      await stage.create(podGroup('ring', 3));
      await stage.described(pod, /gang waits .* 3 instances.*Quota of role shop/);
      await stage.pods('ring', { Gated: 3 });
      await stage.change(filler, { replicas: 0 });
      expectOnNominatedNodes(await stage.pods('ring', { Running: 3 }));
    },
  );

  testFrom(37)('the members that have capacity start while another keeps its gate', async () => {
    await stage.create(podGroup('wide', 2));
    const job = indexedJob(memberOf('wide'), 4);
    const filler = await stage.create(deployment(podTemplate('before', IN_SHOP), 3));
    await stage.pods('before', { Running: 3 });
    await stage.create(job);
    await stage.pods('wide', { Gated: 4 });
    await stage.change(filler, { replicas: 0 });
    await stage.pods('wide', { Running: 3, Gated: 1 });
  });

  testFrom(37)("a job of Mezzo that names a PodGroup is told to use Mezzo's gang", async () => {
    const all = cluster();
    const { spec } = memberOf('own');
    await all.make(SERVICE_JOBS, 'own', { role: 'web', instances: 2, podTemplate: { spec } });
    await untilPasses(async () =>
      expect(JSON.stringify(await all.get(SERVICE_JOBS, 'own'))).toMatch(
        /schedulingGroup does not work in a job.*spec.gang/,
      ),
    );
    await all.remove(SERVICE_JOBS, 'own');
  });
}
