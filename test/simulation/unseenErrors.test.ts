import { afterEach, expect, jest, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { PreemptionPasses } from '../../operator/src/scheduler/passes/preemptionPasses.ts';
import { Facts } from './model/facts/facts.ts';
import { runOne } from './runOne.ts';
import { SCENARIOS, type ScenarioName } from './scenarios.ts';
import { Shop } from './shop.ts';

const REQUEST = { seed: 2, keepsHistory: false, checkDeterminism: false };
const message = expect.stringContaining('TypeError: planted');

function mistake(): never {
  throw new TypeError('planted');
}

afterEach(() => void jest.restoreAllMocks());

test.each(Object.keys(SCENARIOS) as ScenarioName[])(
  'a TypeError in a preemption pass is a crash in the scenario %s',
  async (scenario) => {
    jest.spyOn(PreemptionPasses.prototype, 'run').mockImplementation(mistake);
    const { violations } = await runOne({ ...REQUEST, scenario });
    expect(violations).toMatchObject([{ oracle: 'crash', message }]);
  },
);

test('a judge that throws during a write of the operator fails the seed', async () => {
  jest.spyOn(Facts.prototype, 'noteWriter').mockImplementationOnce(mistake);
  const { violations } = await runOne({ ...REQUEST, scenario: 'untidy' });
  expect(violations).toMatchObject([
    { oracle: 'harness', message: expect.stringContaining('listener threw: TypeError: planted') },
  ]);
});

test('an action that throws fails only its seed', async () => {
  const story = { actions: [{ kind: 'create', of: 'role', name: 'a', spec: {} }] } as const;
  const { violations } = await runOne({ ...REQUEST, story });
  expect(violations).toMatchObject([
    { oracle: 'harness', message: expect.stringContaining('Role "a" is invalid') },
  ]);
});

test('an admission hook that throws fails the test, although the launcher catches the error', async () => {
  const shop = new Shop();
  shop.admit = (ref) => (ref === PODS ? mistake() : undefined);
  await expect(shop.clock.advance(30_000)).rejects.toMatchObject({ source: 'harness', message });
});
