import { expect, test } from '@jest/globals';
import { type ClusterState, isRunning } from './state.ts';

const begun: ClusterState = {
  name: 'mezzo',
  dir: '/clusters/mezzo',
  startedAt: '2026-01-01T00:00:00Z',
  kubeconfigPath: '/clusters/mezzo/kubeconfig',
  apiUrl: 'https://127.0.0.1:6443',
  nodes: 'fake:2',
  foreign: false,
};

const all = [{ alive: true }, { alive: true }];

test('a second `up` keeps a fully started cluster, with or without Mezzo, and removes a half-started cluster', () => {
  expect(isRunning({ ...begun, schedulerUrl: 'http://127.0.0.1:5050' }, all)).toBe(true);
  expect(isRunning({ ...begun, isBare: true }, all)).toBe(true);
  expect(isRunning(begun, all)).toBe(false);
  expect(isRunning(undefined, all)).toBe(false);
});

test('a second `up` keeps a cluster whose operator died, and removes a cluster with no running processes', () => {
  const mezzo = { ...begun, schedulerUrl: 'http://127.0.0.1:5050' };
  expect(isRunning(mezzo, [{ alive: true }, { alive: false }])).toBe(true);
  expect(isRunning(mezzo, [{ alive: false }])).toBe(false);
});
