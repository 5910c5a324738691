import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ALL_RULES } from '../allRules.ts';
import { startRightServer } from '../rightServer.ts';
import type { Rule } from '../rule.ts';
import { idlePatterns, seeToFail } from './seeToFail.ts';

let right: Awaited<ReturnType<typeof startRightServer>>;
beforeAll(async () => {
  right = await startRightServer();
}, 60_000);
afterAll(() => right?.stop());

const unproven = (rules: readonly Rule[]): ReturnType<typeof seeToFail> =>
  seeToFail(rules, { ...right.suite, rules: [] }, right.hosts);

test('every conformance rule fails when the fault written for it is injected into the server', async () => {
  expect(await unproven(ALL_RULES)).toEqual([]);
}, 400_000);

test('reports a rule for which no fault is defined, and a rule that still passes when its fault is injected', async () => {
  const blind = { title: 'it checks nothing', run: () => Promise.resolve() };
  const found = await unproven([
    { ...blind, id: '9.9/new' },
    { ...blind, id: '1.2/stream-id' },
  ]);
  expect(found).toEqual([
    { rule: '9.9/new', why: 'no fault breaks it' },
    { rule: '1.2/stream-id', why: expect.stringContaining('passed') },
  ]);
});

test('every injectable fault refers to an existing conformance rule', () => {
  expect(idlePatterns(ALL_RULES)).toEqual([]);
});
