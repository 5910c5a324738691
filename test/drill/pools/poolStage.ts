import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import {
  NODE_FLAGS,
  type OperatorEndpoints,
  startOperator,
} from '../../../local-cluster/up/hostProcesses.ts';
import { EXAMPLES, type Queue } from './queues.ts';

const PATIENCE = { timeoutMs: 15 * 60_000, pollMs: 2_000 };
/** No program in the manager's Pod listens on this port. */
const CLOSED_PORT = 9;

/** The operator and the pool of a drill, and the faults that it injects. */
export class PoolStage {
  /** Names of all worker Pods that were seen. */
  readonly seen = new Set<string>();
  /** The number of worker Pods, each time that it had changed. */
  readonly sizes = [0];
  readonly cluster: TestCluster;
  readonly queue: Queue;
  readonly #kubeconfigPath: string;
  #operator: OperatorEndpoints | undefined;
  #pool: ManagedProcess | undefined;

  constructor(cluster: TestCluster, queue: Queue, operatorKubeconfig: string) {
    this.cluster = cluster;
    this.queue = queue;
    this.#kubeconfigPath = operatorKubeconfig;
  }

  /** Kills the operator if one runs, and starts another at the same address. */
  async replaceOperator(): Promise<void> {
    const previous = this.#operator;
    await previous?.process.kill('SIGKILL');
    this.#operator = await startOperator({
      dir: this.cluster.dir,
      kubeconfigPath: this.#kubeconfigPath,
      lifetime: 'parent',
      ...(previous && { httpPort: Number(new URL(previous.schedulerUrl).port) }),
    });
  }

  /** Kills the pool's process if one runs, and starts another with the same state. */
  async replacePool(): Promise<void> {
    await this.#pool?.kill('SIGKILL');
    const { name, port } = this.queue;
    const { dir } = this.cluster;
    const args = [
      ...NODE_FLAGS,
      join(EXAMPLES, 'main.ts'),
      `--url=${this.#operator?.schedulerUrl}`,
      `--pool=${join(EXAMPLES, name, 'pool.yaml')}`,
      `--queue=${await this.#get('service/probe', '{.spec.clusterIP}')}:${port}`,
      `--state=${join(dir, 'pool')}`,
    ];
    const command = process.execPath;
    this.#pool = await startProcess({ name: 'pool', command, args, dir, lifetime: 'parent' });
  }

  log(): string {
    return this.#pool === undefined ? '' : readFileSync(this.#pool.logPath, 'utf8');
  }

  /** Returns the number of worker Pods, including those that start or stop. */
  async workers(): Promise<number> {
    const names = (await this.#get('pods', '{.items[*].metadata.name}', '-l=!mezzo.dev/job'))
      .split(' ')
      .filter((name) => name !== '');
    for (const name of names) this.seen.add(name);
    if (this.sizes.at(-1) !== names.length) this.sizes.push(names.length);
    return names.length;
  }

  async offersSent(): Promise<number> {
    const own = `?(@.spec.frameworkName=="${this.queue.name}")`;
    return Number(await this.#get('frameworks.mezzo.dev', `{.items[${own}].status.offers.sent}`));
  }

  /** Waits until `check` returns a truthy value, and records the workers meanwhile. */
  until<T>(
    what: string,
    check: (workers: number) => Promise<T | false | undefined> | T | false,
  ): Promise<T> {
    const giveUp = () => {
      const ended = [this.#pool, this.#operator?.process].find((child) => child?.ended());
      if (ended !== undefined) return `the ${ended.name} ended with ${ended.ended()}`;
      return /\S+ ended as TASK_(FAILED|ERROR).*/.exec(this.log())?.[0];
    };
    const poll = async () => (await check(await this.workers())) || undefined;
    return waitFor(what, poll, { ...PATIENCE, giveUp });
  }

  /** Runs `cause`, and waits for a new matching line in the pool's log. */
  async untilLogged(line: RegExp, cause: () => Promise<unknown>): Promise<void> {
    const { length } = this.log();
    await cause();
    await this.until(`the pool to log ${line}`, () => line.test(this.log().slice(length)));
  }

  /** Points the pool's Service at the manager's port, or at a closed one. Workers use another. */
  async routeProbe(isOpen: boolean): Promise<void> {
    const { name, port } = this.queue;
    const ports = [{ port, targetPort: isOpen ? port : CLOSED_PORT }];
    const spec = { selector: { 'mezzo.dev/job': name }, ports };
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'probe' }, spec };
    await this.cluster.apply(JSON.stringify(service));
  }

  async stop(): Promise<void> {
    await this.#pool?.stop();
    await this.#operator?.process.stop();
  }

  #get(what: string, path: string, ...flags: string[]): Promise<string> {
    return this.cluster.kubectl(['get', what, `-o=jsonpath=${path}`, ...flags]);
  }
}
