import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import type { MesosHttpClient, PlannedTask } from '../support/mesosHttpClient.ts';

/** The executor's reply to a message. It identifies the executor and counts its subscriptions. */
export interface ExecutorAnswer {
  readonly text: string;
  readonly started: number;
  readonly subscriptions: number;
}

const scalar = (name: string, value: number): object => ({
  name,
  type: 'SCALAR',
  scalar: { value },
});

/**
 * The framework's view of the executor in `customExecutor.cjs`: its ExecutorInfo and its messages.
 */
export class OwnExecutor {
  static readonly id = 'Own_1.A';
  readonly #info: object;

  private constructor(info: object) {
    this.#info = info;
  }

  /** Creates the executor for an image that contains Node. */
  static async in(image: string): Promise<OwnExecutor> {
    const script = await readFile(join(import.meta.dirname, 'customExecutor.cjs'), 'utf8');
    return new OwnExecutor({
      type: 'CUSTOM',
      executor_id: { value: OwnExecutor.id },
      resources: [scalar('cpus', 0.1), scalar('mem', 96)],
      command: { shell: false, value: 'node', arguments: ['node', '-e', script] },
      container: { type: 'MESOS', mesos: { image: { type: 'DOCKER', docker: { name: image } } } },
    });
  }

  task(id: string): PlannedTask {
    return (agent) => ({
      name: id,
      task_id: { value: id },
      agent_id: { value: agent },
      resources: [scalar('cpus', 0.05), scalar('mem', 16)],
      executor: this.#info,
    });
  }

  /** Resends a message until it is answered, because delivery is not guaranteed, as in Mesos. */
  async ask(framework: MesosHttpClient, agent: string, text: string): Promise<ExecutorAnswer> {
    const to = { agent_id: { value: agent }, executor_id: { value: OwnExecutor.id } };
    const data = Buffer.from(text).toString('base64');
    const send = async (): Promise<ExecutorAnswer | undefined> => {
      await framework.call('MESSAGE', { ...to, data });
      await new Promise((resolve) => setTimeout(resolve, 500));
      return framework.messages.map(answerOf).findLast((reply) => reply.text === text);
    };
    return await waitFor(`an answer to "${text}"`, send, { timeoutMs: 60_000 });
  }
}

const answerOf = ({ data }: { readonly data: string }): ExecutorAnswer =>
  JSON.parse(Buffer.from(data, 'base64').toString('utf8')) as ExecutorAnswer;
