import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { startExecutorServer } from '../../agent-daemonset/src/adapters/httpExecutorServer.ts';
import { HttpOperatorLink } from '../../agent-daemonset/src/adapters/httpOperatorLink.ts';
import { ExecutorRelay } from '../../agent-daemonset/src/executor/executorRelay.ts';
import { frameworkId } from '../../common/model/ids.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';
import { AGENT_ACCOUNT, ApiHarness, until } from '../support/apiHarness.ts';
import {
  type FrameworkHarness,
  launchOf,
  type Subscription,
  silentLog,
  taskInfo,
} from '../support/frameworkHarness.ts';

/**
 * Tests the whole path from a framework's task to a real executor. The path goes through two
 * operators over TLS, one of which is the leader, and through the node agent, which uses a token.
 * The API server is fake, and this file acts as the kubelet.
 */

const SCRIPT = join(import.meta.dirname, '../e2e/customExecutor.cjs');
const EXECUTOR = { type: 'CUSTOM', executor_id: { value: 'Own_1.A' }, command: { value: 'node' } };

/** Generous timeout, for two processes and TLS on a busy machine. */
const TIMEOUT_MS = 20_000;

let dir: string;
let first: ApiHarness;
let second: ApiHarness;
let world: FrameworkHarness;
let isFirstDead: boolean;
let agent: { readonly port: number; stop(): Promise<void> } | undefined;
let linked: number;
let executor: ChildProcess | undefined;
let who: Subscription;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mezzo-chain-'));
  const authority = await createAuthority('operators');
  const pair = await issue(authority, { commonName: 'operator', hosts: ['localhost'] });
  const files = {
    'tls.crt': pair.certificate,
    'tls.key': pair.key,
    'ca.crt': authority.certificate,
    token: `${AGENT_ACCOUNT}@node-1`,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(dir, name), text);
  linked = 0;
  const info = (message: string): void => {
    if (message === 'node agent serves executors') linked += 1;
  };
  const log = { ...silentLog, info };
  isFirstDead = false;
  first = await ApiHarness.start({ tlsDir: dir, log });
  ({ world } = first);
  second = await ApiHarness.start({
    tlsDir: dir,
    log,
    leadership: () =>
      isFirstDead
        ? { kind: 'self', hub: world.hub }
        : { kind: 'other', address: `127.0.0.1:${first.server.port}` },
  });
  agent = await startAgent(0);
  await until("the agent's stream", () => linked === 1, TIMEOUT_MS);
  who = await world.subscribe({ failover_timeout: 600 });
});

afterEach(async () => {
  executor?.kill('SIGKILL');
  await agent?.stop();
  await Promise.all([first.stop(), second.stop()]);
  await rm(dir, { recursive: true });
}, 3 * TIMEOUT_MS);

/**
 * Starts the agent's executor relay. It is configured with the address of the operator that is not
 * the leader.
 */
async function startAgent(port: number): Promise<NonNullable<typeof agent>> {
  const link = new HttpOperatorLink({
    operatorUrl: `https://localhost:${second.server.port}/agent/v1/report`,
    tokenFile: join(dir, 'token'),
    caFile: join(dir, 'ca.crt'),
    onFault: () => undefined,
  });
  const { clock } = world;
  const endpoint = (): string => `127.0.0.1:${server.port}`;
  const relay = new ExecutorRelay({ node: 'node-1', endpoint, link, clock, log: silentLog });
  const options = { host: '127.0.0.1', port, relay, clock, log: silentLog };
  const server = await startExecutorServer(options);
  const stopping = new AbortController();
  const running = relay.run(stopping.signal);
  const stop = async (): Promise<void> => {
    stopping.abort();
    await running;
    await server.close();
    link.close();
  };
  return { port: server.port, stop };
}

/** Runs the command from the executor's Pod as a local process, and reports the Pod as running. */
function runPod(): ChildProcess {
  const [pod] = world.pods();
  const [container] = pod?.spec.containers ?? [];
  if (pod === undefined || container === undefined) throw new Error('no Pod of an executor');
  const containerStatuses = [{ name: 'task', state: { running: {} } }];
  const status = { phase: 'Running', podIP: '127.0.0.1', containerStatuses };
  world.api.update(PODS, { ...pod, status } as KubeObject, { subresource: 'status' });
  const env = Object.fromEntries((container.env ?? []).map(({ name, value }) => [name, value]));
  return spawn(process.execPath, [SCRIPT], { env, stdio: 'ignore' });
}

const sent = (task: string): string[] => who.sink.updates(task).map(({ state }) => state);

test(
  'a task in an executor survives the loss of the leader and the agent, and its final state is still reported',
  async () => {
    const offer = world.scheduling.offer(frameworkId(who.id), {
      resources: { cpus: 4000, mem: 2 ** 30 },
    });
    const { command: _command, ...task } = taskInfo('one');
    world.call(who, 'ACCEPT', launchOf([offer.id], [{ ...task, executor: EXECUTOR }]));
    await until('its Pod', () => world.pods().length === 1);
    executor = runPod();
    await until('the task to run', () => sent('one').includes('TASK_RUNNING'), TIMEOUT_MS);
    for (const status of who.sink.updates('one')) world.acknowledge(who, status);
    world.call(who, 'MESSAGE', {
      agent_id: { value: 'node-1' },
      executor_id: { value: 'Own_1.A' },
      data: Buffer.from('finish one 1000').toString('base64'),
    });
    await until('its answer', () => who.sink.types().includes('MESSAGE'), TIMEOUT_MS);

    // The task ends while both the agent and the leader are down.
    await agent?.stop();
    await first.server.close(0);
    await new Promise((resolve) => setTimeout(resolve, 1_500));
    isFirstDead = true;
    world.restart(2);
    agent = await startAgent(agent?.port ?? 0);
    who = await world.subscribe({ id: { value: who.id }, failover_timeout: 600 });
    await until('its end to be reported', () => sent('one').includes('TASK_FINISHED'), TIMEOUT_MS);
    expect(executor.exitCode).toBeNull();
  },
  3 * TIMEOUT_MS,
);
