import { expect, test } from '@jest/globals';
import { parseOperatorCall } from './operatorCall.ts';

const parse = (field: string, body: object) =>
  parseOperatorCall({ type: field.toUpperCase(), [field]: body });
const SCHEDULE = 'update_maintenance_schedule';
const TIME = { nanoseconds: 1 };
const inWindow = (window: object) => ({ schedule: { windows: [window] } });

test.each([
  [
    'update_quota',
    'quota_configs[1].limit',
    'limits',
    { quota_configs: [{ role: 'a' }, { role: 'b', limit: {} }] },
  ],
  [
    'update_quota',
    'quota_configs.GUARANTEES',
    'guarantees',
    { quota_configs: { role: 'a', GUARANTEES: {} } },
  ],
  ['update_quota', 'quotaConfigs', 'quota_configs', { quotaConfigs: [] }],
  ['set_quota', 'quota_request.guarantees', 'guarantee', { quota_request: { guarantees: [] } }],
  ['update_weights', 'weight_info', 'weight_infos', { weight_info: [] }],
  [SCHEDULE, 'schedule.window', 'windows', { schedule: { window: [] } }],
  [
    SCHEDULE,
    'schedule.windows[0].unavailability.duratoin',
    'duration',
    inWindow({ unavailability: { start: TIME, duratoin: TIME } }),
  ],
])('%s.%s is refused as a misspelling of %s', (field, path, meant, body) => {
  const refusal = `${field}.${path}: unknown field; write '${meant}' instead`;
  expect(parse(field, body)).toEqual({ ok: false, refusal });
});

test.each([
  ['resembles no known field', { role: 'a', comment: 'none any more' }],
  ['stands beside the field that it resembles', { role: 'a', limit: {}, limits: {} }],
  ['is null', { role: 'a', limit: null }],
])('an unknown field is ignored if it %s', (_what, config) => {
  expect(parse('update_quota', { quota_configs: [null, config] }).ok).toBe(true);
});

test('the body of another call is ignored', () => {
  expect(parseOperatorCall({ type: 'GET_QUOTA', update_quota: { quotaConfigs: [] } }).ok).toBe(
    true,
  );
});
