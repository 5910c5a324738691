import { expect } from '@jest/globals';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasKubernetes } from '../../../support/kubernetesVersion.ts';
import { untilPasses } from '../../operator/kubeScheduler/guestStage.ts';
import { holdsRoom, isGated } from './oracle.ts';
import { DEPLOYMENTS, deploymentSpec, LIMIT, type TenantStage } from './tenantStage.ts';

const RECORD = 'mezzo.dev/admitted-as';
const FIXED = 'its size and tolerations cannot change';
const TOLERATE = [{ op: 'add', path: '/spec/tolerations/-', value: { operator: 'Exists' } }];
const SHRINK = [{ op: 'replace', path: '/spec/containers/0/resources/requests/cpu', value: '1m' }];

const stateOf = (pod: Pod) => (holdsRoom(pod) ? 'bound' : isGated(pod) ? 'gated' : 'unplaced');
type State = ReturnType<typeof stateOf>;

/** Waits until the Pods of an app are in these states, which are sorted. Returns them in that order. */
const until = (stage: TenantStage, app: string, ...states: readonly State[]) =>
  untilPasses(async () => {
    const pods = (await stage.pods())
      .filter(({ metadata }) => metadata.labels?.['app'] === app)
      .sort((left, right) => stateOf(left).localeCompare(stateOf(right)));
    expect(pods.map(stateOf)).toEqual(states);
    return pods;
  });

/** The tenant has two free units, and a backlog that asks for a label that no node has. */
export async function playUnplaced(stage: TenantStage): Promise<void> {
  const scaleShop = (replicas: number) => stage.patch(DEPLOYMENTS, 'shop', { spec: { replicas } });
  const spec: object = { nodeSelector: { rare: 'true' } };
  await scaleShop(0);
  await stage.create(DEPLOYMENTS, 'rare', deploymentSpec('rare', 3, { spec } as Pod));
  const [gated, , unplaced] = (await until(stage, 'rare', 'gated', 'gated', 'unplaced')) as [
    Pod,
    Pod,
    Pod,
  ];
  await tryChanges(stage, unplaced, gated);

  // The released Pod keeps one unit, and the rest of its backlog takes none.
  await scaleShop(LIMIT);
  await until(stage, 'shop', 'bound', 'gated', 'gated', 'gated');
  await until(stage, 'rare', 'gated', 'gated', 'unplaced');
  await stage.all.cluster.kubectl(['label', 'nodes', '--all', 'rare=true']);
  await until(stage, 'rare', 'bound', 'gated', 'gated');
  expect((await stage.pods()).filter(holdsRoom)).toHaveLength(LIMIT);
  expect(await stage.patch(PODS, unplaced.metadata.name, TOLERATE)).toBe('allowed');
}

async function tryChanges(stage: TenantStage, unplaced: Pod, gated: Pod): Promise<void> {
  const { name, uid = '', annotations } = unplaced.metadata;
  const record = annotations?.[RECORD] ?? '';
  expect(JSON.parse(record)).toMatchObject({ unplaced: true });
  expect(await stage.patch(PODS, name, TOLERATE)).toContain(FIXED);
  if (hasKubernetes(33))
    expect(await stage.patch(PODS, name, SHRINK, { subresource: 'resize' })).toContain(FIXED);
  const forgeries = [
    { annotations: { [RECORD]: null } },
    { annotations: { [RECORD]: record.replace('"unplaced"', '"other"') } },
    { annotations: { 'mezzo.dev/agent': 'nowhere' } },
    { labels: { 'mezzo.dev/admitted': null } },
  ];
  for (const metadata of forgeries)
    expect(await stage.patch(PODS, name, { metadata })).toContain('only Mezzo');
  // She may copy the record to a gated Pod. The later counts show that it gets no quota for that.
  const copy = {
    labels: { 'mezzo.dev/admitted': 'true' },
    annotations: { [RECORD]: record.replace(uid, gated.metadata.uid ?? '') },
  };
  expect(await stage.patch(PODS, gated.metadata.name, { metadata: copy })).toBe('allowed');
  expect(await stage.patch(PODS, name, { metadata: { labels: { note: 'own' } } })).toBe('allowed');
}
