import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expectEqual, expectThat, Unsuited } from '../mismatch.ts';
import { askAgain, type Context, type Rule } from '../rule.ts';
import { type Event, type Offer, type Session, scalar, uniqueId } from '../session.ts';
import type { Json } from '../wire/protobuf.ts';
import { declineAll } from './filters.ts';

const SCRIPT = join(import.meta.dirname, '../customExecutor.sh');

/** An executor that the suite started, and the tasks it was given. */
interface Running {
  readonly executor: string;
  readonly offer: Offer;
  readonly info: Json;
  readonly tasks: readonly string[];
}

const executorTask = (id: string, offer: Offer, executor: Json): Json => ({
  name: id,
  task_id: { value: id },
  agent_id: offer.agent_id,
  resources: [scalar('cpus', 0.05), scalar('mem', 16)],
  executor,
});

/** Launches tasks in the executor and waits until it reports them as running. */
async function joined(
  session: Session,
  offer: Offer,
  info: Json,
  count: number,
): Promise<readonly string[]> {
  const tasks = Array.from({ length: count }, () => uniqueId('inside'));
  await session.launch(offer, ...tasks.map((id) => executorTask(id, offer, info)));
  for (const id of tasks) {
    const first = await session.update(id, undefined, 60_000);
    if (first.reason === 'REASON_AGENT_DISCONNECTED')
      throw new Unsuited(`agents here serve no custom executors: ${first.message}`);
    if (first.uuid !== undefined) await session.acknowledge(first);
    if (first.state !== 'TASK_RUNNING') await session.follow(id, 'TASK_RUNNING');
  }
  return tasks;
}

async function started(c: Context, session: Session, count = 1): Promise<Running> {
  const offer = await session.offer({ cpus: 0.3, mem: 96 });
  const executor = uniqueId('Executor');
  const info = {
    type: 'CUSTOM',
    executor_id: { value: executor },
    framework_id: { value: session.frameworkId },
    resources: [scalar('cpus', 0.1), scalar('mem', 32)],
    command: { shell: true, value: await readFile(SCRIPT, 'utf8') },
  };
  const tasks = await joined(session, offer, info, count);
  return { executor, offer, info, tasks };
}

const say = (session: Session, { executor, offer }: Running, text: string): Promise<void> =>
  session.ok('MESSAGE', {
    agent_id: offer.agent_id,
    executor_id: { value: executor },
    data: Buffer.from(text).toString('base64'),
  });

const failureOf =
  (executor: string) =>
  (event: Event): boolean =>
    event.failure?.executor_id?.value === executor;

/** §1.14: custom executors, from the point of view of the framework that provides them. */
export const EXECUTOR_RULES: readonly Rule[] = [
  {
    id: '1.14/tasks',
    title: 'tasks of a CUSTOM executor start and end as the executor reports',
    offers: true,
    needs: 'execution',
    async run(c) {
      const session = await c.subscribe();
      const running = await started(c, session, 2);
      const [first = '', second = ''] = running.tasks;
      await say(session, running, `finish ${first}`);
      const states = (await session.follow(first, 'TASK_FINISHED')).map(
        (taskStatus) => taskStatus.state,
      );
      expectEqual('states', states, ['TASK_FINISHED']);
      await session.ok('RECONCILE', { tasks: [{ task_id: { value: second } }] });
      expectEqual('state', (await session.update(second)).state, 'TASK_RUNNING');
    },
  },
  {
    id: '1.14/message',
    title: 'MESSAGE reaches the executor, and what it sends comes as a MESSAGE event',
    offers: true,
    needs: 'execution',
    async run(c) {
      const session = await c.subscribe();
      const running = await started(c, session);
      const text = uniqueId('größe');
      // Delivery is not promised, as in Mesos.
      const { message } = await askAgain(async () => {
        await say(session, running, text);
        return await session.next('MESSAGE', (event) => event.message !== undefined, 8_000);
      });
      expectEqual('agent_id', message?.agent_id, running.offer.agent_id);
      expectEqual('executor_id', message?.executor_id.value, running.executor);
      expectEqual('text', Buffer.from(message?.data ?? '', 'base64').toString(), text);
    },
  },
  {
    id: '1.14/joins',
    title: 'a later task with the same ExecutorInfo joins the executor that runs',
    offers: true,
    needs: 'execution',
    async run(c) {
      const session = await c.subscribe();
      const running = await started(c, session);
      const onAgent = (candidate: Offer): boolean =>
        candidate.agent_id.value === running.offer.agent_id.value;
      // Offers made while the executor was starting do not list it.
      const early = await session.offer({ cpus: 0.1, mem: 32 }, 20_000, onAgent);
      await declineAll(session, early, { refuse_seconds: 0 });
      const offer = await session.offer({ cpus: 0.1, mem: 32 }, 20_000, onAgent);
      const ids = (offer.executor_ids ?? []).map((executorId) => executorId.value);
      expectThat('the executor in the offer', ids.includes(running.executor), ids);
      const [later = ''] = await joined(session, offer, running.info, 1);
      // The same executor handles both tasks.
      await say(session, running, `finish ${later}`);
      await session.follow(later, 'TASK_FINISHED');
    },
  },
  {
    id: '1.14/kill',
    title: 'KILL is left to the executor, whose update is passed on',
    offers: true,
    needs: 'execution',
    async run(c) {
      const session = await c.subscribe();
      const { tasks, executor } = await started(c, session);
      const [id = ''] = tasks;
      await session.ok('KILL', { task_id: { value: id } });
      const last = (await session.follow(id, 'TASK_KILLED')).at(-1);
      expectEqual('source', last?.source, 'SOURCE_EXECUTOR');
      await session.none(`FAILURE of ${executor}`, failureOf(executor), 1_000);
    },
  },
  {
    id: '1.14/exit',
    title: 'when the executor exits, FAILURE carries its wait status, and its tasks are FAILED',
    offers: true,
    needs: 'execution',
    async run(c) {
      const session = await c.subscribe();
      const running = await started(c, session);
      await say(session, running, 'exit 3');
      const event = await session.next('FAILURE', failureOf(running.executor), 60_000);
      expectEqual('agent_id', event.failure?.agent_id, running.offer.agent_id);
      // The status is in waitpid format, with the exit code in the second byte.
      expectEqual('status', event.failure?.status, 3 * 256);
      const last = (await session.follow(running.tasks[0] ?? '', 'TASK_FAILED')).at(-1);
      expectEqual('reason', last?.reason, 'REASON_EXECUTOR_TERMINATED');
    },
  },
  {
    id: '1.14/shutdown',
    title: 'SHUTDOWN ends the executor and what it runs',
    offers: true,
    needs: 'execution',
    async run(c) {
      const session = await c.subscribe();
      const { executor, offer, tasks } = await started(c, session);
      const executor_id = { value: executor };
      await session.ok('SHUTDOWN', { executor_id, agent_id: offer.agent_id });
      await session.next('FAILURE', failureOf(executor), 60_000);
      await session.follow(tasks[0] ?? '', 'TASK_FAILED');
    },
  },
];
