import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { CronJob } from '../../../../common/schema/crd/cronJob.ts';
import { Role } from '../../../../common/schema/crd/role.ts';
import type { Notification } from '../types.ts';
import { FORMATS } from './formats.ts';

const SUBJECT = { kind: 'AdhocJob', namespace: 'apps', name: 'run', role: 'eng' };
const at = '2026-01-01T00:00:00Z';
const NOTIFICATION: Notification = {
  ...SUBJECT,
  id: 'n1',
  event: 'RunFailed',
  at,
  message: '<!channel> &\n*x*',
};

test("Slack shows a task's output as text on one line", () => {
  expect(FORMATS.Slack.body([NOTIFICATION], 0)).toMatchObject({
    text: `AdhocJob apps/run failed (role eng, ${at}): &lt;!channel&gt; &amp; *x* [n1]`,
    mrkdwn: false,
  });
});

test('an alert that is delivered late still fires', () => {
  expect(FORMATS.Alertmanager.body([NOTIFICATION], Date.parse('2026-01-01T00:40:00Z'))).toEqual([
    {
      labels: { ...SUBJECT, alertname: 'MezzoRunFailed', severity: 'warning', notice_id: 'n1' },
      annotations: { summary: 'AdhocJob apps/run failed', description: NOTIFICATION.message },
      startsAt: at,
      endsAt: '2026-01-01T00:55:00Z',
    },
  ]);
});

test.each([
  { format: 'Slack', schema: CronJob },
  { format: 'Alertmanager', schema: Role },
])('the example for $format is valid', ({ format, schema }) => {
  const example = load(readFileSync(`examples/notices/${format.toLowerCase()}.yaml`, 'utf8'));
  expect(schema.parse(example).spec.notify).toMatchObject([{ format }]);
});
