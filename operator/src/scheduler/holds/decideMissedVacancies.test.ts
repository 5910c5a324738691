import { expect, test } from '@jest/globals';
import { type GuestShape, guestPod } from '../../../../test/support/guestPod.ts';
import { agentWith, roleWith } from '../../../../test/support/preemptionState.ts';
import { quotaUseOf } from '../../placement/quotaChecks.ts';
import { decideMissedVacancies, type WaitingService } from './decideMissedVacancies.ts';

const waiting = (name: string, seconds = 90, shape: GuestShape = {}) =>
  guestPod(name, 'gated', { createdMs: seconds * 1000, ...shape });
const [A, B] = [waiting('a'), waiting('b')];

// biome-ignore format: a table
test.each<Partial<WaitingService> & { when: string; limit?: number; held: string }>([
  { when: 'Pods came while no operator ran', waiting: [A, B, waiting('c'), waiting('d')], held: 'a new 1 on large, b new 1 on small, c new 1 on large' },
  { when: 'a Pod came more than 10 s before', waiting: [waiting('a', 89)], held: '' },
  { when: 'its rollout was active', waiting: [waiting('a', 0)], lastSuccessionMs: 30_000, held: 'a new 1 on large' },
  { when: 'its rollout had stalled', waiting: [waiting('a', 0)], lastSuccessionMs: 29_999, held: '' },
  { when: 'the service was just preempted', lastPreemptedMs: 90_000, held: '' },
  { when: 'its only Pod waits', placed: undefined, held: 'a new 1 on large' },
  { when: 'the service is new', waiting: [A, B], placed: undefined, held: '' },
  { when: 'one vacancy is known', waiting: [A, B], vacancies: 1, held: 'b new 1 on large' },
  { when: 'the limit allows one Pod', waiting: [A, B], limit: 1, held: 'a new 1 on large' },
  { when: 'a Pod lists its pools', waiting: [waiting('a', 90, { guest: { pools: ['small'] } })], held: 'a new 1 on small' },
  { when: 'a Pod selects its nodes', waiting: [waiting('a', 90, { spec: { nodeSelector: { size: 'small' } } })], held: 'a new 1 on small' },
  { when: 'a larger Pod has capacity', waiting: [waiting('a', 90, { cpus: 2 })], held: 'a new 2 on large' },
  { when: 'a larger Pod has none', waiting: [waiting('a', 90, { cpus: 3 })], held: 'a old 1 on large' },
])('if the operator stopped at 100 s and $when, it holds: $held', ({ limit = 9, held, ...service }) => {
  const agents = [agentWith('small', { cpus: 1500 }), agentWith('large', { cpus: 2000 })];
  const free = agents.map(({ id, total }) => ({ id, node: { name: id, labels: { size: id }, taints: [] }, pool: id, free: total }));
  const quota = quotaUseOf({ agents, roles: [roleWith('web', { limits: { cpus: limit * 1000 } })], allocations: [], frameworks: [], filters: [] }, []);
  const usual = { waiting: [A], lastSuccessionMs: 0, lastPreemptedMs: 0, placed: guestPod('p', 'ready', { revision: 'old' }), vacancies: 0 };
  const tasks = decideMissedVacancies([{ ...usual, ...service }], () => ({ agents: free, quota }), 100_000);
  const lines = tasks.map(({ pod: { metadata }, resources, agent }) => `${metadata.uid} ${metadata.labels?.['pod-template-hash']} ${(resources['cpus'] ?? 0) / 1000} on ${agent}`);
  expect(lines.join(', ')).toBe(held);
});

// biome-ignore format: a table
test.each([
  { when: 'began to wait shortly before the stop', seconds: 92, lastSuccessionMs: 0, held: 'db' },
  { when: 'began to wait in the second of the stop', seconds: 100, lastSuccessionMs: 0, held: 'backlog' },
  { when: 'were rolling out', seconds: 92, lastSuccessionMs: 80_000, held: 'backlog' },
])('if the Pods of an earlier service $when, the free room is held for $held', ({ seconds, lastSuccessionMs, held }) => {
  const agent = agentWith('a', { cpus: 2000 });
  const free = { id: agent.id, node: { name: 'a', labels: {}, taints: [] }, pool: 'a', free: agent.total };
  const quota = quotaUseOf({ agents: [agent], roles: [roleWith('web', {})], allocations: [], frameworks: [], filters: [] }, []);
  const usual = { lastSuccessionMs: 0, lastPreemptedMs: 0, placed: guestPod('p', 'ready', { cpus: 2 }), vacancies: 0 };
  const backlog = { ...usual, lastSuccessionMs, waiting: [waiting('backlog', seconds)] };
  const db = { ...usual, waiting: [waiting('db', 101, { cpus: 2 })] };
  const tasks = decideMissedVacancies([backlog, db], () => ({ agents: [free], quota }), 100_500);
  expect(tasks.map(({ pod }) => pod.metadata.uid)).toEqual([held]);
});
