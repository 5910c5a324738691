import { readdirSync, readFileSync } from 'node:fs';
import { TaskRunner } from '../../../client/index.ts';

// A framework for a Pod. It runs a lasting task for each file in /wanted.
const [url = '', name = ''] = process.argv.slice(2);
const runner = new TaskRunner({
  url,
  credentials: { kind: 'bearer', token: () => readFileSync('/app/token', 'utf8').trim() },
  framework: { name, role: 'team' },
  onUpdate: ({ id, state }) => console.log(id, state),
  onEnd: ({ id, state }) => console.log(id, 'ended as', state),
  onDisconnected: (error) => console.log('disconnected:', String(error)),
});
const known = new Set<string>();
setInterval(() => {
  for (const id of readdirSync('/wanted').filter((file) => !known.has(file))) {
    known.add(id);
    runner.want(id, { resources: { cpus: 0.02, mem: 32 }, command: 'exec sleep 3600' });
  }
}, 200);
await runner.run();
