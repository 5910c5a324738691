import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { chartFlags } from '../../../bench/agent/chartFlags.ts';
import { CONTAINER_HEAP } from '../../../bench/harness.ts';
import { AGENT_REPORT_PATH } from '../../../common/schema/http/agentReport.ts';
import { bundle, PROGRAMS } from '../../../images/bundle.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import {
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { webhookArgs } from '../../../local-cluster/up/gate.ts';
import { installRelease } from '../../../local-cluster/up/release.ts';
import type { Fact } from './observation.ts';

interface Command {
  readonly args: readonly string[];
  readonly metricsPort?: number;
}

/** The size of a semi-space that Node chooses in the operator's container. */
const CONTAINER_YOUNG_HEAP = '--max-semi-space-size=16';
const REPORT_CODE = new URL('reportCode.mjs', import.meta.url).href;

/** Installs the release, and returns how to run the image's bundles with its permissions. */
async function install(
  cluster: TestCluster,
  logDir: string,
): Promise<ReadonlyMap<string, Command>> {
  const { dir } = cluster;
  const accounts = await installRelease(cluster);
  const { operator, journal, agent, actuator } = PROGRAMS;
  await bundle(dir, { operator, journal, agent, actuator });
  const nodes = cluster.realNodes?.nodes ?? [];
  const [httpPort = 0, metricsPort = 0, ...agentPorts] = await freePorts(2 + nodes.length);
  const commands = new Map<string, Command>().set('operator', {
    metricsPort,
    args: [
      CONTAINER_HEAP,
      CONTAINER_YOUNG_HEAP,
      `--import=${REPORT_CODE}?dir=${encodeURIComponent(logDir)}`,
      join(dir, 'operator.mjs'),
      `--kubeconfig=${accounts.operator}`,
      `--http-port=${httpPort}`,
      `--metrics-port=${metricsPort}`,
      `--journal=${join(dir, 'journal.db')}`,
      '--insecure-loopback',
      ...webhookArgs(dir),
    ],
  });
  for (const [index, { name, cgroupRoot }] of nodes.entries()) {
    const port = agentPorts[index] ?? 0;
    const shared = [
      `--node=${name}`,
      `--cgroup-root=${cgroupRoot}`,
      `--report-url=http://127.0.0.1:${httpPort}${AGENT_REPORT_PATH}`,
      `--lending-file=${join(dir, `lending-${name}`)}`,
    ];
    const own = [
      `--kubeconfig=${await accounts.agentOn(name)}`,
      '--node-usage=cgroup-root',
      `--http-port=${port}`,
    ];
    commands.set(`agent-${index + 1}`, {
      metricsPort: port,
      args: [...chartFlags('agent'), join(dir, 'agent.mjs'), ...shared, ...own],
    });
    commands.set(`actuator-${index + 1}`, {
      args: [...chartFlags('actuator'), join(dir, 'actuator.mjs'), ...shared],
    });
  }
  return commands;
}

/** Mezzo's processes: `operator`, and `agent-N` and `actuator-N` for each node. */
export class Programs {
  readonly #running = new Map<string, ManagedProcess>();
  readonly #logDir: string;
  readonly #record: (fact: Fact) => void;
  #commands: ReadonlyMap<string, Command> = new Map();

  constructor(logDir: string, record: (fact: Fact) => void) {
    this.#logDir = logDir;
    this.#record = record;
  }

  async startOn(cluster: TestCluster): Promise<void> {
    this.#commands = await install(cluster, this.#logDir);
    for (const name of this.#commands.keys()) await this.#start(name);
  }

  async killFor(name: string, downMs: number): Promise<void> {
    const child = this.#running.get(name);
    // It has just exited, and is being restarted.
    if (child === undefined) return;
    this.#running.delete(name);
    await child.kill('SIGKILL');
    await sleep(downMs);
    await this.#start(name);
  }

  /** Restarts the programs that exited by themselves, as a kubelet would. */
  async restartExited(): Promise<void> {
    for (const program of this.#commands.keys()) {
      const outcome = this.#running.get(program)?.ended();
      if (outcome === undefined) continue;
      this.#running.delete(program);
      this.#record({ kind: 'exit', program, outcome });
      await this.#start(program);
    }
  }

  /** Records resident memory. It also scrapes the metrics, since a scrape could leak too. */
  async measure(): Promise<void> {
    for (const [program, { pid }] of this.#running) {
      const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
      const rssBytes = Number(/VmRSS:\s*(\d+)/.exec(status)?.[1]) * 1024;
      const codeBytes = await readFile(join(this.#logDir, `code-${pid}`), 'utf8').then(
        Number,
        () => 0,
      );
      if (rssBytes > 0) this.#record({ kind: 'memory', program, pid, rssBytes, codeBytes });
      const port = this.#commands.get(program)?.metricsPort;
      if (port === undefined) continue;
      await fetch(`http://127.0.0.1:${port}/metrics`, { signal: AbortSignal.timeout(5_000) })
        .then((answer) => answer.text())
        .catch(() => undefined);
    }
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running.values()].map((child) => child.stop()));
  }

  async #start(name: string): Promise<void> {
    const args = this.#commands.get(name)?.args ?? [];
    this.#running.set(
      name,
      await startProcess({
        name,
        command: process.execPath,
        args,
        dir: this.#logDir,
        lifetime: 'parent',
      }),
    );
  }
}
