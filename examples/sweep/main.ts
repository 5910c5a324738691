import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createFileIdStore, TaskRunner } from 'mezzo/client';

// Runs a command once a day on every node that lends CPU. A file per node holds its last day.
const [url = '', dir = 'sweep', command = 'sleep 45', seconds = '86400'] = process.argv.slice(2);
const today = () => String(Math.floor(Date.now() / 1_000 / Number(seconds)));
const read = (path = '') => (existsSync(path) ? readFileSync(path, 'utf8').trim() : '');
const token = () => read(process.env['TOKEN_FILE']);
const task = { resources: { mem: 32 }, revocable: { cpus: 0.05 }, command };
mkdirSync(dir, { recursive: true });

const runner: TaskRunner = new TaskRunner({
  url,
  ...(token() && { credentials: { kind: 'bearer', token } }),
  framework: { name: 'sweep', capabilities: [{ type: 'REVOCABLE_RESOURCES' }] },
  idStore: createFileIdStore(`${dir}/.framework-id`),
  onOffer({ id }) {
    if (read(`${dir}/${id}`) !== today()) runner.want(id, { ...task, agent: id });
  },
  onEnd({ id, state, message = '' }) {
    if (/FINISHED|FAILED|ERROR/.test(state)) writeFileSync(`${dir}/${id}`, today());
    console.log(id, state, message);
  },
});
await runner.run();
