import { expect, test } from '@jest/globals';
import { formatLevels, parseLevels } from './levelRecords.ts';

function saved(roles: number) {
  const points = Array<number>(85).fill(123);
  const children = Array.from({ length: roles }, (_item, at) => ({
    path: `research/team-${at}`,
    used: at / 10_000,
    due: 0.125,
    factor: 0.512,
    basis: { used: 0.123456, demand: 0.123456, falls: 1 },
    wantedMs: 1.8e12,
    series: { endMs: 1.8e12, stepMs: 7_200_000, used: points, due: points },
  }));
  const level = { pool: 'h100', halfLifeMs: 86_400_000, decidedMs: 0, children };
  const text = formatLevels([level], () => ({ cpus: 1e5 / 3, mem: 1e12 / 3, gpus: 1e4 / 3 }), 0);
  expect(text.length).toBeLessThan(1_000_000);
  return parseLevels(text)?.levels[0]?.children ?? [];
}

test('saves 900 roles with their series, 4,000 without, and of more the heaviest users', () => {
  expect(saved(900).filter(({ series }) => series).length).toBe(900);
  expect(saved(4000).length).toBe(4000);
  expect(saved(10_000)[0]?.path).toBe('research/team-9999');
});

test.each(['', '{"savedMs":1,"levels":[{', '{"savedMs":1,"levels":[{}]}'])('refuses %j', (text) => {
  expect(parseLevels(text)).toBeUndefined();
});
