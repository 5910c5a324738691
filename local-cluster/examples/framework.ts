import { parseArgs } from 'node:util';
import { isTerminal, type Offer, SchedulerClient, shellTask, take } from '../../client/index.ts';

// An external framework: it knows nothing of Kubernetes, and keeps one small task running through
// the scheduler API.
//   node local-cluster/examples/framework.ts --url http://127.0.0.1:5050

const { values } = parseArgs({
  options: { url: { type: 'string', default: 'http://127.0.0.1:5050' } },
});
const COMMAND = 'while true; do echo tock; sleep 5; done';

const say = (line: string): void => console.log(`${new Date().toISOString()} ${line}`);
let task: string | undefined;

const client = new SchedulerClient({
  url: values.url,
  // failover_timeout is how many seconds the task survives while the framework is disconnected.
  framework: { user: 'nobody', name: 'tick-tock', role: '*', failover_timeout: 60 },
  knownTasks: () => (task === undefined ? [] : [{ task_id: { value: task } }]),
  handlers: {
    onSubscribed: (id) => say(`subscribed as ${id}`),
    onDisconnected: ({ message }) => say(`disconnected: ${message}`),
    async onOffers(offers) {
      for (const offer of offers) await use(offer);
    },
    async onUpdate({ task_id: { value: id }, state, message = '' }) {
      say(`task ${id}: ${state} ${message}`);
      if (id !== task || !isTerminal(state)) return;
      task = undefined;
      await client.revive();
    },
    onFault: (error) => say(`fault: ${error instanceof Error ? error.message : String(error)}`),
  },
});

async function use(offer: Offer): Promise<void> {
  const part = task === undefined ? take({ cpus: 0.1, mem: 32 }, offer.resources ?? []) : undefined;
  if (part === undefined) return await client.decline([offer], { refuse_seconds: 60 });
  task = `tock-${Date.now()}`;
  const resources = part.taken;
  await client.launch([offer], [shellTask({ id: task, offer, resources, command: COMMAND })], {
    refuse_seconds: 60,
  });
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => client.stop());
await client.run();
