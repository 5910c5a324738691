import { setTimeout as sleep } from 'node:timers/promises';
import { ADMITTED_LABEL } from '../../../common/model/guest.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import type { ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import { startTestCluster } from '../../../local-cluster/testCluster.ts';
import { startOperator } from '../../../local-cluster/up/hostProcesses.ts';
import { type Accounts, installRelease } from '../../../local-cluster/up/release.ts';
import { renderChart } from '../../../local-cluster/up/renderChart.ts';
import { atMost, type Drill, equal, type Finding } from '../drill.ts';
import { defaults } from './defaults.ts';
import { firstHour } from './firstHour.ts';
import { ScaledCluster } from './scaledCluster.ts';
import { NODE_CPUS, QUIET_MS, startKarpenter, ZONE } from './startKarpenter.ts';

const PRIORITY_CLASS = 'mezzo-system-mezzo-placeholder-10';
const TEMPLATES = /^# Source: .*\/(placeholders|pod-rules)\.yaml$/m;
/** The flags that the operator takes from the chart's Deployment. The others need a Pod. */
const OPERATOR_FLAGS = /- (--placeholder-class|--reclaim)\n +- "?([\w-]+)/g;
const MANAGED_CLASS = /MEZZO_MANAGED_PLACEHOLDER_CLASS\n +value: "([\w-]+)/g;

const jobOf = (role: string, instances: number, resources: object = {}) => ({
  role,
  instances,
  template: { image: 'busybox', resources: { cpus: '1', mem: '64Mi', ...resources } },
});

const INSTANCE_TYPE = 'node.kubernetes.io/instance-type';

const kindsOfNodes = async (scaled: ScaledCluster): Promise<readonly string[]> =>
  (await scaled.nodes()).map(
    ({ metadata: { labels = {} } }) => `${labels[INSTANCE_TYPE]} in ${labels[ZONE]}`,
  );

/** Each scene starts without nodes. */
const SCENES = { burst, shapes, update, guarantee, consolidation, pools, off };

export const karpenter: Drill = {
  async run(say, names = []) {
    const scenes = Object.entries(SCENES).filter(
      ([name]) => names.length === 0 || names.includes(name),
    );
    const known = ['first-hour', 'defaults', ...Object.keys(SCENES)];
    if (names.some((name) => !known.includes(name)))
      throw new Error(`the scenes are: ${known.join(', ')}`);
    const { karpenter: command } = await ensureAssets(['karpenter'], { log: say });
    const cluster = await startTestCluster({ fakeNodes: 0, scheduler: true });
    const scaled = new ScaledCluster(cluster, say);
    const processes: { karpenter?: ManagedProcess; operator?: ManagedProcess } = {};
    let accounts: Accounts | undefined;
    const install = async (helmFlags: readonly string[]): Promise<void> => {
      await processes.operator?.stop();
      accounts ??= await installRelease(cluster);
      processes.operator = await startWithValues(scaled, accounts, helmFlags);
    };
    try {
      processes.karpenter = await startKarpenter(cluster, command);
      const findings: Finding[] = [];
      if (names.length === 0 || names.includes('first-hour')) {
        say('first-hour');
        findings.push(...(await firstHour(scaled, install)));
        await clear(scaled);
      }
      if (names.length === 0 || names.includes('defaults')) {
        say('defaults');
        await install([]);
        findings.push(...(await defaults(scaled, await scaled.ordered())));
        await clear(scaled);
      }
      await install(['--set=placeholders.enabled=true']);
      for (const path of ['web', 'batch', 'owner']) await scaled.put('Role', path, { path });
      for (const [name, scene] of scenes) {
        say(name);
        findings.push(...(await scene(scaled, await scaled.ordered())));
        await clear(scaled);
      }
      return findings;
    } catch (error) {
      say(await scaled.kubectl('get nodeclaims,servicejobs,events -A').catch(String));
      throw error;
    } finally {
      for (const child of Object.values(processes)) await child.stop();
      await cluster.stop();
    }
  },
};

async function startWithValues(
  scaled: ScaledCluster,
  { operator: kubeconfigPath }: Accounts,
  helmFlags: readonly string[],
): Promise<ManagedProcess> {
  const { cluster } = scaled;
  const chart = await renderChart(helmFlags);
  await cluster.apply(
    chart
      .split(/^(?=---$)/m)
      .filter((text) => TEMPLATES.test(text))
      .join(''),
  );
  await scaled.kubectl(
    'label namespace mezzo-system pod-security.kubernetes.io/enforce=restricted --overwrite',
  );
  const operatorArgs = [
    ...[...chart.matchAll(OPERATOR_FLAGS)].flatMap((match) => match.slice(1)),
    ...[...chart.matchAll(MANAGED_CLASS)].map(([, name]) => `--managed-placeholder-class=${name}`),
  ];
  const { dir } = cluster;
  return (await startOperator({ dir, kubeconfigPath, lifetime: 'parent', operatorArgs })).process;
}

async function clear(scaled: ScaledCluster): Promise<void> {
  await scaled.kubectl(
    'delete servicejobs,quotas.mezzo.dev,pools.mezzo.dev,deployments --all -A --wait=false',
  );
  await scaled.kubectl('delete nodeclaims --all --wait=false');
  await scaled.until('nodes', 0);
}

async function burst(scaled: ScaledCluster, before: number): Promise<readonly Finding[]> {
  await scaled.put('Quota', 'web', { role: 'web', limits: { cpus: '0' } });
  await scaled.put('ServiceJob', 'shop', jobOf('web', 300));
  await sleep(QUIET_MS);
  const withoutQuota = (await scaled.ordered()) - before;
  await scaled.put('Quota', 'web', { role: 'web', limits: { cpus: '200' } });
  const seconds = await scaled.until('running', 200);
  await sleep(QUIET_MS);
  const [nodes, placeholders] = [await scaled.nodes(), await scaled.placeholders()];
  await scaled.kubectl('delete servicejob shop --wait=false');
  return [
    equal('nodes made for 300 tasks without quota', withoutQuota, 0),
    atMost('time from 0 nodes to 200 tasks', seconds, 120, 's'),
    equal(
      'nodes made against nodes needed, with quota for 200',
      (await scaled.ordered()) - before,
      200 / NODE_CPUS,
    ),
    equal('nodes that are still there', nodes.length, 200 / NODE_CPUS),
    equal('placeholders for the other 100 tasks', placeholders.length, 0),
    atMost('time back to 0 nodes', await scaled.until('nodes', 0), 180, 's'),
  ];
}

async function shapes(scaled: ScaledCluster, before: number): Promise<readonly Finding[]> {
  const constraints = [{ attribute: ZONE, operator: 'In', values: ['c'] }];
  await scaled.put('ServiceJob', 'serve', {
    ...jobOf('web', 2, { cpus: '5', gpus: '1' }),
    constraints,
  });
  await scaled.until('running', 2);
  const labels = await kindsOfNodes(scaled);
  await scaled.put('ServiceJob', 'train', {
    ...jobOf('batch', 6, { cpus: '5' }),
    gang: { minCount: 6, topologyKey: ZONE },
  });
  await scaled.until('running', 8);
  const withGang = await scaled.ordered();
  await scaled.put('ServiceJob', 'pairs', {
    ...jobOf('web', 4),
    constraints: [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 2 }],
  });
  await scaled.until('running', 12);
  return [
    equal('nodes for two tasks with a GPU in zone c', labels.join(), 'gpu in c'),
    equal('nodes made for a gang of 30 CPUs in one zone', withGang - before - 1, 3),
    equal(
      'nodes made for four small tasks, at most two per node',
      (await scaled.ordered()) - withGang,
      2,
    ),
  ];
}

async function update(scaled: ScaledCluster, before: number): Promise<readonly Finding[]> {
  const put = (cpus: string) =>
    scaled.put('ServiceJob', 'grow', { ...jobOf('web', 2, { cpus }), update: { watchSeconds: 1 } });
  await put('5');
  await scaled.until('running', 2);
  await put('8');
  await scaled.until('nodes', 2);
  await scaled.kubectl(
    'wait servicejob grow --for=jsonpath={.status.update.state}=ROLLED_FORWARD --timeout=60s',
  );
  return [
    equal('nodes made for two tasks that outgrow one node', (await scaled.ordered()) - before, 2),
  ];
}

async function guarantee(scaled: ScaledCluster, before: number): Promise<readonly Finding[]> {
  await scaled.put('Quota', 'owner', { role: 'owner', force: true, guarantees: { cpus: '10' } });
  await scaled.put('ServiceJob', 'crunch', { ...jobOf('batch', 10), tier: 'production' });
  const seconds = await scaled.until('running', 10);
  await scaled.put('ServiceJob', 'owed', jobOf('owner', 10));
  return [
    atMost('time to 10 tasks beside an unused guarantee of 10', seconds, 60, 's'),
    atMost('time until the guarantee is served', await scaled.until('running', 20), 10, 's'),
    equal('nodes made for both', (await scaled.ordered()) - before, 2),
  ];
}

/** Each of three small Pods gets a node of its own, because a large task takes the rest. */
async function consolidation(scaled: ScaledCluster, before: number): Promise<readonly Finding[]> {
  for (const line of [
    'create namespace guests',
    'annotate namespace default mezzo.dev/role=*',
    `patch mrole web --type=merge -p {"spec":{"namespaces":["default","guests"]}}`,
    'annotate namespace guests mezzo.dev/role=web',
    'label namespace guests mezzo.dev/admit=true',
    '-n guests create deployment cart --image=busybox --replicas=0',
    '-n guests set resources deployment cart --requests=cpu=1,memory=64Mi',
    '-n guests scale deployment cart --replicas=2',
  ])
    await scaled.kubectl(line);
  await scaled.until('running', 2);
  await scaled.kubectl('-n guests scale deployment cart --replicas=1');
  await scaled.put('ServiceJob', 'large', jobOf('batch', 3, { cpus: '9' }));
  await scaled.until('running', 4);
  await scaled.put('ServiceJob', 'small', { ...jobOf('web', 2), sla: { minAvailable: 1 } });
  await scaled.until('running', 6);
  await scaled.kubectl('delete servicejob large --wait=false');
  const seconds = await scaled.until('nodes', 1);
  await scaled.until('running', 3);
  const admitted = (await scaled.running()).filter(
    ({ metadata }) => metadata.labels?.[ADMITTED_LABEL],
  );
  return [
    atMost('time from three nodes, each 10 % used, to one', seconds, 240, 's'),
    equal('nodes made for gated Pods and these tasks', (await scaled.ordered()) - before, 3),
    equal('admitted Pods on the last node', admitted.length, 1),
  ];
}

/** Karpenter has no spot offering, and by itself would choose the cheaper type `plain`. */
async function pools(scaled: ScaledCluster, before: number): Promise<readonly Finding[]> {
  const spot = { selector: { 'karpenter.sh/capacity-type': 'spot' }, order: -2 };
  await scaled.put('Pool', 'spot', { ...spot, fallbackSeconds: 30 });
  await scaled.put('Pool', 'types', {
    byLabel: INSTANCE_TYPE,
    selector: { [ZONE]: 'b' },
    order: -1,
  });
  await scaled.put('Quota', 'web', {
    role: 'web',
    pools: [{ name: 'types/plain', limits: { cpus: '0' } }],
  });
  await scaled.put('ServiceJob', 'patient', jobOf('web', 1, { cpus: '9' }));
  await scaled.until('placeholders', 1);
  await sleep(QUIET_MS);
  const early = (await scaled.ordered()) - before;
  await scaled.until('running', 1);
  const [kind] = await kindsOfNodes(scaled);
  await scaled.put('Pool', 'spot', { ...spot, fallbackSeconds: 0 });
  await scaled.put('ServiceJob', 'hasty', {
    ...jobOf('web', 1, { cpus: '9' }),
    pools: ['spot', 'default'],
  });
  return [
    equal('nodes made while a task waits for a sold-out pool', early, 0),
    equal('node made after the fallback time, within the limits', kind ?? 'none', 'gpu in b'),
    atMost(
      'time past a sold-out pool without a fallback time',
      await scaled.until('running', 2),
      60,
      's',
    ),
    equal('nodes made for both tasks', (await scaled.ordered()) - before, 2),
  ];
}

async function off(scaled: ScaledCluster, before: number): Promise<readonly Finding[]> {
  await scaled.put('ServiceJob', 'huge', jobOf('batch', 2, { cpus: '100' }));
  await scaled.until('placeholders', 2);
  await scaled.kubectl(`delete priorityclass ${PRIORITY_CLASS}`);
  return [
    atMost(
      'time until placeholders go with their PriorityClass',
      await scaled.until('placeholders', 0),
      30,
      's',
    ),
    equal('nodes made for tasks that fit no node type', (await scaled.ordered()) - before, 0),
  ];
}
