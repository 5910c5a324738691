import { join } from 'node:path';
import { createFileIdStore, SchedulerError, TaskRunner } from 'mezzo/client';
import { readSettings, say } from '../settings.ts';
import { attemptOf, type Item, isOpen, WorkQueue } from './workQueue.ts';

// A work queue: each waiting item becomes a task on the next offer that has room for it.

const { url, role, credentials, values } = readSettings(
  'node examples/work-queue/main.ts --url URL --queue FOLDER [--role R] [--template T] [--token-file F]',
  { queue: 'queue', 'until-empty': 'no', template: '' },
);
const { queue: folder = 'queue', template } = values;
const queue = new WorkQueue(join(folder, 'items'));
const task = { resources: { cpus: 0.1, mem: 32 }, ...(template && { template }) };
const onFault = (error: unknown) =>
  say(`fault: ${error instanceof Error ? error.message : String(error)}`);

const runner = new TaskRunner({
  url,
  ...credentials,
  framework: { name: 'work-queue', role },
  // A template belongs to an applied Framework, which also keeps the id.
  ...(!template && { idStore: createFileIdStore(join(folder, 'framework-id')) }),
  onSubscribed: (id) => say(`subscribed as ${id}; ${queue.count('running')} tasks to reconcile`),
  onDisconnected: (reason) => say(`disconnected: ${reason.message}`),
  onLaunch: (ids, agent) => say(`${ids.length} tasks on ${agent.hostname}`),
  onUpdate({ id, attempt, state, reason }) {
    say(`${id}.${attempt} is ${state}${reason ? ` (${reason})` : ''}`);
    if (state === 'TASK_STARTING') queue.record(id, attempt, 'running');
  },
  onEnd({ id, attempt, state, reason = '' }) {
    const failure = /PREEMPTED|DRAINING/.test(reason) ? 'evicted' : 'failed';
    const item = queue.record(id, attempt, state === 'TASK_FINISHED' ? 'done' : failure);
    if (item === undefined || item.state === 'done') return;
    say(`item ${id} ${isOpen(item) ? 'will be tried again' : 'will not be tried again'}`);
    want(item);
  },
  onFault,
});

function want(item: Item): void {
  if (isOpen(item))
    runner.want(item.id, { ...task, command: item.command, attempt: attemptOf(item) });
}

async function refresh(): Promise<void> {
  const errors = queue.refresh(want);
  for (const error of errors) say(`the queue cannot be read: ${error}`);
  const open = queue.count('waiting') + queue.count('running') + errors.length;
  if (open > 0 || values['until-empty'] !== 'yes' || !runner.isSubscribed) return;
  say(`all done: ${queue.count('done')} done, ${queue.count('failed')} failed`);
  await runner.teardown();
}

await refresh();
setInterval(() => void refresh().catch(onFault), 1_000).unref();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => runner.stop());
await runner.run().catch((error: unknown) => {
  if (!(error instanceof SchedulerError)) throw error;
  say(error.message);
  process.exitCode = 1;
});
