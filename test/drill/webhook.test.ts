import { expect, test } from '@jest/globals';
import { webhook } from './webhook.ts';

test('the operator recovers from a one-hour outage of the admission webhook', async () => {
  const findings = await webhook.run(() => undefined);
  expect(findings.filter(({ isRight }) => !isRight)).toEqual([]);
  expect(findings).toHaveLength(5);
});
