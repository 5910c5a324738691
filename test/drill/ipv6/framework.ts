import { scalar } from '../../../client/index.ts';
import { MEZZO_IMAGE } from '../../../images/build.ts';
import { type ChartCluster, eventually } from '../../e2e/chart/cluster.ts';
import { OwnExecutor } from '../../e2e/ownExecutor.ts';
import { MesosHttpClient } from '../../support/mesosHttpClient.ts';
import { equal, type Finding } from '../drill.ts';
import { becomes, call, tokenOf } from './reading.ts';

/** The addresses of the operators' Pods. */
export interface Operators {
  readonly leader: string;
  readonly standby: string;
}

interface MasterState {
  readonly pid: string;
  readonly slaves: readonly { readonly pid: string }[];
}

interface NetworkInfo {
  readonly ip_addresses?: readonly { readonly protocol: string; readonly ip_address: string }[];
}

const WEB_TASK = {
  name: 'web',
  task_id: { value: 'web' },
  resources: [scalar('cpus', 0.05), scalar('mem', 32)],
  command: { value: 'echo task > index.html; exec httpd -f -p 8080' },
  health_check: { type: 'HTTP', http: { port: 8080 }, delay_seconds: 1, interval_seconds: 2 },
};

/** Subscribes a framework, and calls the addresses that Mezzo gives to it. */
export async function checkFramework(
  cluster: ChartCluster,
  { leader, standby }: Operators,
): Promise<readonly Finding[]> {
  const headers = { authorization: `Bearer ${await tokenOf(cluster, '--audience=mezzo')}` };
  const url = `http://[${leader}]:8080`;
  const redirected = await fetch(`http://[${standby}]:8080/api/v1/scheduler`, { method: 'POST' });
  const framework = new MesosHttpClient(url, {
    failoverTimeoutSeconds: 0,
    role: 'web',
    ...headers,
  });
  try {
    await eventually('the subscription', 60_000, () =>
      framework.subscribe().then(() => true, String),
    );
    const state = (await (await call(`${url}/state`, { headers })).json()) as MasterState;
    const agents =
      cluster.realNodes?.nodes.map(({ address }) => `slave(1)@[${address}]:5051`) ?? [];
    return [
      equal('where the standby redirects', new URL(redirected.url).origin, url),
      equal("the master's pid", state.pid, `master@[${leader}]:8080`),
      equal(
        'agents with the right pid',
        state.slaves.filter(({ pid }) => agents.includes(pid)).length,
        2,
      ),
      ...(await checkTasks(framework, headers)),
    ];
  } finally {
    framework.close();
  }
}

async function checkTasks(
  framework: MesosHttpClient,
  headers: Record<string, string>,
): Promise<readonly Finding[]> {
  const executor = await OwnExecutor.in(`${MEZZO_IMAGE.repository}:${MEZZO_IMAGE.tag}`);
  const offered = { agent: '', url: '' };
  framework.launch(executor.task('own'), (agent, { url }) => {
    offered.agent = agent;
    offered.url = `http://[${url?.address.ip}]:${url?.address.port}`;
    return { ...WEB_TASK, agent_id: { value: agent } };
  });
  const health = await becomes("the framework's task is healthy", 'true', () =>
    Promise.resolve(framework.lastOf('web')?.healthy),
  );
  const networks: readonly NetworkInfo[] =
    framework.lastOf('web')?.container_status?.network_infos ?? [];
  const address = networks[0]?.ip_addresses?.[0];
  return [
    health,
    equal('the protocol in its status', address?.protocol, 'IPv6'),
    await becomes('the answer at the address in its status', 'task', async () =>
      (await call(`http://[${address?.ip_address}]:8080`)).text(),
    ),
    await becomes("the agent at the offer's address", offered.agent, async () => {
      const reply = await call(`${offered.url}/state`, { headers });
      return ((await reply.json()) as { id: string }).id;
    }),
    await becomes(
      "a custom executor's answer",
      'ping',
      async () => (await executor.ask(framework, offered.agent, 'ping')).text,
    ),
  ];
}
