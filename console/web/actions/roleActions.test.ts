import { describe, expect, test } from '@jest/globals';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import type { Plan, Values } from './plan.ts';
import { limitAction, weightAction } from './roleActions.ts';

const rolesWith = (reclaims: boolean | undefined) =>
  Object.entries({ org: 4, 'org/data': 2, 'org/ml': 2, 'org/idle': 0 })
    .map(([role, tasks]) => ({ role, tasks, reclaims }))
    .concat({ role: 'ops', tasks: 1, reclaims: false });

describe('a weight', () => {
  const role = { metadata: { name: 'ml' }, spec: { path: 'org/ml', weight: 2 } } as RoleObject;
  const decide = (weight: string, reclaims?: boolean) =>
    weightAction(role, rolesWith(reclaims)).decide({ weight });

  test.each(['0', '-1', '1.0001', 'x', '2'])('of "%s" is refused with a reason', (weight) => {
    expect(typeof decide(weight)).toBe('string');
  });

  test.each([
    ['1', true, /may evict .* Pods of org\/ml$/],
    ['3', true, /may evict .* Pods of org\/data$/],
    ['3', undefined, /may evict/],
    ['3', false, /^reclaim is off/],
  ])('of %s says what is evicted while reclaims is %s', (weight, reclaims, text) => {
    expect(decide(weight, reclaims)).toMatchObject({ warnings: [expect.stringMatching(text)] });
  });

  test('comes with the command that names the Pods', () => {
    expect((decide('3') as Plan).whatIf).toBe(
      `printf '%s' '{"apiVersion":"mezzo.dev/v1alpha1","kind":"Role","metadata":{"name":"ml"},"spec":{"path":"org/ml","weight":3}}' | mezzo what-if -f -`,
    );
  });
});

describe('limits', () => {
  const LIMITED = { limits: { cpus: '100', mem: '64Gi' } };
  const GUARANTEED = { guarantees: { cpus: '95' } };
  const row = { role: 'org/ml', consumed: { cpus: 90_000 }, allocated: { cpus: 3_000 } };
  const facts = { row, roles: rolesWith(true), total: { gpus: 8_000 } };
  const actionFor = (spec?: object) => {
    const quota = spec && { metadata: { name: 'ml' }, spec: { role: row.role, ...spec } };
    return limitAction({ ...facts, quota });
  };
  const planOf = (spec: object | undefined, values: Values) =>
    actionFor(spec).decide(values) as Plan;

  test.each([
    ['a changed limit', LIMITED, { cpus: '95', mem: '64Gi' }, { cpus: '95' }],
    ['a further resource', LIMITED, { gpus: '4' }, { gpus: '4' }],
    ['a removed limit', LIMITED, { mem: '' }, { mem: null }],
    ['a limit beside a guarantee', GUARANTEED, { cpus: '99' }, { cpus: '99' }],
    ['the last removal', { ...GUARANTEED, limits: { mem: '1Gi' } }, { mem: '' }, null],
  ])('%s is all that is patched, and can be undone', (_name, spec, values, limits) => {
    const { write, noUndo } = planOf(spec, values);
    expect(write.body).toEqual({ spec: { limits } });
    expect(noUndo).toBeUndefined();
  });

  test('have a field for each resource of the cluster', () => {
    const { title, fields = [] } = actionFor(GUARANTEED);
    expect([title, ...fields.map(({ name }) => name)]).toEqual([
      'Set limits',
      'cpus',
      'mem',
      'gpus',
    ]);
  });

  test('replace a GPU limit that has the Kubernetes name', () => {
    const { write } = planOf({ limits: { 'nvidia.com/gpu': '1' } }, { gpus: '4' });
    expect(write.body).toEqual({ spec: { limits: { gpus: '4', 'nvidia.com/gpu': null } } });
  });

  test('warn of consumption above them, and of evictions in either direction', () => {
    expect(planOf(LIMITED, { cpus: '80' }).warnings).toEqual([
      expect.stringContaining('Mezzo refuses it'),
    ]);
    expect(planOf({ ...LIMITED, force: true }, { cpus: '80' }).warnings).toEqual([
      'the role holds more cpus than that',
      expect.stringMatching(/Pods of org\/ml; .* may preempt/),
    ]);
    const raised = planOf(LIMITED, { cpus: '200' });
    expect(raised.warnings).toEqual([expect.stringMatching(/Pods of org\/data; .* may preempt/)]);
    expect(raised.whatIf).toContain(
      '"spec":{"role":"org/ml","limits":{"cpus":"200","mem":"64Gi"}}',
    );
  });

  test('have no command for a removal, which a manifest cannot express', () => {
    expect(planOf(LIMITED, { mem: '' })).not.toHaveProperty('whatIf');
  });

  test('create a Quota with only the fields that were filled in', () => {
    const { write, noUndo } = planOf(undefined, { cpus: '100', mem: '', gpus: ' ' });
    expect(write).toMatchObject({ method: 'POST', body: { metadata: { name: 'org-ml' } } });
    expect(write.body).toHaveProperty('spec', { role: 'org/ml', limits: { cpus: '100' } });
    expect(noUndo).toBeUndefined();
  });

  test('work for the role *, although it has no Role object and * is not a valid object name', () => {
    const star = { ...row, role: '*', consumed: {} };
    const { fields, decide } = limitAction({ ...facts, row: star, quota: undefined });
    expect(fields?.[0]?.label).toBe('CPU, 3 consumed');
    expect(decide({ cpus: '3' })).toMatchObject({
      write: { body: { metadata: { name: expect.stringMatching(/^[a-z0-9-]+$/) } } },
    });
  });

  test.each([
    [undefined, { cpus: '' }, /^nothing is changed/],
    [LIMITED, { cpus: '100', mem: '64Gi' }, /^nothing is changed/],
    [LIMITED, { cpus: 'many' }, /^cpus must be an amount/],
    [undefined, { cpus: '3' }, /holds more cpus than that; enter a higher limit/],
    [GUARANTEED, { cpus: '94' }, /below its guarantee/],
    [LIMITED, { cpus: '', mem: '' }, /would be empty/],
  ])('of %j refuse %j with a reason', (spec, values, reason) => {
    expect(actionFor(spec).decide(values)).toMatch(reason);
  });
});
