import { expect, test } from '@jest/globals';
import type { Activity, ActivityEntry } from '../../wire.ts';
import { entriesAbout } from './entriesAbout.ts';

const JOB = 'ServiceJob/shop/web';

const entry = (pod: string, status: string, job = JOB): ActivityEntry => ({
  id: `${pod}/${status}`,
  timestamp: '2026-01-01T00:00:00.000Z',
  kind: 'task',
  namespace: 'shop',
  subject: pod,
  job,
  role: 'eng',
  status,
  message: '',
  details: { pod, instance: 0 },
});

/** A fake operator whose journal contains the given entries, newest first. */
const operatorWith = (...all: readonly ActivityEntry[]) => ({
  text: (path: string): Promise<string> => {
    const asked = new URLSearchParams(path.split('?')[1]);
    const matches = (candidate: ActivityEntry): boolean =>
      candidate.subject === (asked.get('subject') ?? candidate.subject) &&
      candidate.job === (asked.get('job') ?? candidate.job);
    const found = all.filter(matches).slice(0, Number(asked.get('limit')));
    return Promise.resolve(JSON.stringify({ entries: found } satisfies Activity));
  },
});

const idsOf = async (pod: string, ...all: readonly ActivityEntry[]): Promise<readonly string[]> => {
  const asked = { namespace: 'shop', pod, row: undefined };
  return (await entriesAbout(operatorWith(...all), asked)).map(({ id }) => id);
};

test("finds a task's entries even when its job has many newer entries", async () => {
  const later = Array.from({ length: 1_000 }, (_, index) => entry(`web-${index + 1}-0`, 'FAILED'));
  const own = [entry('web-0-0', 'FAILED'), entry('web-0-0', 'RUNNING')];
  const ids = await idsOf('web-0-0', ...later, ...own);
  expect(ids.slice(0, 3)).toEqual(['web-0-0/FAILED', 'web-0-0/RUNNING', 'web-1-0/FAILED']);
  expect(ids).toHaveLength(1_002);
});

test('returns each entry only once', async () => {
  const all = [entry('web-0-1', 'RUNNING'), entry('web-0-0', 'LOST')];
  expect(await idsOf('web-0-0', ...all)).toEqual(['web-0-0/LOST', 'web-0-1/RUNNING']);
});

test("searches the journal of the whole namespace for entries about a framework's task", async () => {
  expect(await idsOf('t-77', entry('my task', 'FAILED', ''))).toEqual(['my task/FAILED']);
});
