import { beforeEach, expect, test } from '@jest/globals';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { FeedListener } from '../feed/feedFollower.ts';
import type { TableMaps } from '../feed/feedRows.ts';
import type { EventStream } from '../http/eventStream.ts';
import type { Session } from '../session/sessions.ts';
import type { Visibility } from '../visibility/visibility.ts';
import { LivePages } from './livePages.ts';

const VISIBILITY: Visibility = { key: 'all', isWhole: true, missing: {}, sees: () => true };
const session: Session = {
  id: 'ana',
  identity: { kind: 'token', token: 'ana' },
  person: { user: 'ana', groups: [] },
  signal: new AbortController().signal,
};

let tasks: Map<string, FeedRows['tasks']>;
let hear: FeedListener;
let live: LivePages;
/** Events that the browser got. */
let sent: string[];

beforeEach(() => {
  tasks = new Map();
  sent = [];
  const none = new Map<string, never>();
  const tables: TableMaps = {
    roles: none,
    jobs: none,
    agents: none,
    frameworks: none,
    offers: none,
    tasks,
  };
  const feed = {
    tables,
    state: { operator: 'live', since: 0 } as const,
    listen: (listener: FeedListener) => {
      hear = listener;
      return () => undefined;
    },
  };
  const visibilities = { of: () => Promise.resolve(VISIBILITY) };
  live = new LivePages({ clock: new FakeClock(), feed, visibilities, epoch: 'now' });
});

/** Changes a task while the browser is disconnected, then reconnects it. */
function comeBackTo(message: string): readonly string[] {
  const since = live.positionOf(VISIBILITY);
  const task = 'shop/web-0-0';
  tasks.set(task, { task, message } as FeedRows['tasks']);
  hear.onChanges?.(new Map([['tasks', new Map([[task, undefined]])]] as const));
  const stream = {
    send: (event: string) => sent.push(event),
    end: () => sent.push('end'),
  } as unknown as EventStream;
  live.open(stream, { session, visibility: VISIBILITY, selection: { tables: ['tasks'] }, since });
  return sent;
}

test('a reconnecting browser receives the changes it missed', () => {
  expect(comeBackTo('exit code 3')).toEqual(['state', 'change']);
});

test('a reconnecting browser gets a reset when the missed changes exceed the size limit', () => {
  expect(comeBackTo('x'.repeat(5 * 1024 * 1024))).toEqual(['state', 'reset', 'end']);
  expect(live.size).toBe(0);
});
