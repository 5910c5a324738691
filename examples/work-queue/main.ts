import { join } from 'node:path';
import {
  createFileIdStore,
  type Offer,
  SchedulerClient,
  SchedulerError,
  shellTask,
  type TaskInfo,
  take,
} from 'mezzo/client';
import { readSettings, say } from '../settings.ts';
import { WorkQueue } from './workQueue.ts';

// A work queue: each waiting item becomes a task on the next offer that has room for it.

const USAGE =
  'node examples/work-queue/main.ts --url URL --queue FOLDER [--role R] [--token-file F]';
const NEEDS = { cpus: 0.1, mem: 32 };
/** How often the folder is read for new items. */
const REFRESH_MS = 1_000;

const settings = readSettings(USAGE, { queue: 'queue', 'until-empty': 'no' });
const folder = settings.values['queue'] ?? 'queue';
const queue = await WorkQueue.open(join(folder, 'items'));
/**
 * True while offers are suppressed. The framework suppresses offers when it has no work, so that
 * other frameworks get them.
 */
let isSuppressed = false;

const client = new SchedulerClient({
  url: settings.url,
  ...settings.credentials,
  // The framework has a week to reconnect after a failure; its tasks continue to run meanwhile.
  framework: {
    user: 'nobody',
    name: 'work-queue',
    role: settings.role,
    failover_timeout: 7 * 86_400,
  },
  idStore: createFileIdStore(join(folder, 'framework-id')),
  // The client reconciles these tasks after every subscription, to learn which still run.
  knownTasks: () => queue.running,
  handlers: {
    async onSubscribed(id) {
      isSuppressed = false;
      say(`subscribed as ${id}; ${queue.running.length} tasks to reconcile`);
      await adjust();
    },
    onDisconnected: (reason) => say(`disconnected: ${reason.message}`),
    async onOffers(offers) {
      for (const offer of offers) await use(offer);
    },
    async onUpdate(status) {
      say(
        `${status.task_id.value} is ${status.state}${status.reason ? ` (${status.reason})` : ''}`,
      );
      const item = await queue.record(status);
      if (item?.state === 'waiting' || item?.state === 'failed')
        say(
          `item ${item.id} ${item.state === 'waiting' ? 'will be tried again' : 'will not be tried again'}`,
        );
      await adjust();
    },
    onFault: (error) => say(`fault: ${error instanceof Error ? error.message : String(error)}`),
  },
});

/** Fills an offer with waiting items, and declines the unused resources for ten seconds. */
async function use(offer: Offer): Promise<void> {
  const tasks: TaskInfo[] = [];
  let left = offer.resources ?? [];
  for (const item of queue.waiting) {
    const part = take(NEEDS, left);
    if (part === undefined) break;
    left = part.left;
    const id = await queue.begin(item, offer.agent_id.value);
    tasks.push(shellTask({ id, offer, resources: part.taken, command: item.command }));
  }
  if (tasks.length === 0) await client.decline([offer], { refuse_seconds: 10 });
  else {
    say(`${tasks.length} tasks on ${offer.hostname}`);
    await client.launch([offer], tasks, { refuse_seconds: 10 });
  }
}

/** Revives offers when items are waiting, and suppresses them otherwise. */
async function adjust(): Promise<void> {
  if (!client.isSubscribed) return;
  const isIdle = queue.waiting.length === 0;
  if (isIdle && !isSuppressed) await client.suppress();
  if (!isIdle && isSuppressed) await client.revive();
  isSuppressed = isIdle;
  if (queue.isEmpty && settings.values['until-empty'] === 'yes') {
    say(`all done: ${queue.count('done')} done, ${queue.count('failed')} failed`);
    await client.teardown();
  }
}

const refresh = setInterval(() => {
  queue
    .refresh()
    .then(adjust)
    .catch((error: unknown) => say(`the queue cannot be read: ${String(error)}`));
}, REFRESH_MS);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => client.stop());

try {
  await client.run();
} catch (error) {
  if (!(error instanceof SchedulerError)) throw error;
  say(error.message);
  process.exitCode = 1;
}
clearInterval(refresh);
