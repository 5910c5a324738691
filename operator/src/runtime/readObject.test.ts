import { describe, expect, test } from '@jest/globals';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { AGENTS, QUOTAS, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { taskPod } from '../../../test/support/operatorWorld.ts';
import { knownPartFor, readObject, substituteFor } from './readObject.ts';

const object = (spec: unknown, status?: unknown): KubeObject =>
  ({ metadata: { name: 'a', resourceVersion: '7' }, spec, status }) as KubeObject;
const JOB = { role: 'web', template: { image: 'app:1', resources: { cpus: '1', mem: '1Gi' } } };

function errorOf(ref: ResourceRef, raw: KubeObject): unknown {
  try {
    readObject(ref)(raw);
  } catch (error) {
    return error;
  }
  return undefined;
}

describe('validation of an object before it is cached', () => {
  test.each<[string, ResourceRef, KubeObject]>([
    ['that matches its schema', SERVICE_JOBS, object(JOB)],
    ['with a status field of a later release', SERVICE_JOBS, object(JOB, { colour: 'blue' })],
    [
      'with any field in its podTemplate',
      SERVICE_JOBS,
      object({ role: 'web', podTemplate: { spec: { containers: [{ name: 'a', later: 1 }] } } }),
    ],
    ['of a built-in kind', PODS, taskPod()],
  ])('an object %s passes unchanged', (_what, ref, raw) => {
    expect(readObject(ref)(raw)).toBe(raw);
  });

  test.each<[string, ResourceRef, KubeObject, string]>([
    [
      'a field of the wrong type',
      SERVICE_JOBS,
      object({ ...JOB, instances: 'two' }),
      'spec.instances: ',
    ],
    ['a field that is missing', SERVICE_JOBS, object({ template: JOB.template }), 'spec.role: '],
    [
      'a later field',
      SERVICE_JOBS,
      object({ ...JOB, constructor: 1 }),
      'spec.constructor: unknown',
    ],
    [
      'a later field in a list',
      SERVICE_JOBS,
      object({ ...JOB, update: { steps: [{ instances: 1, bake: 5 }] } }),
      'spec.update.steps\\[].bake: unknown',
    ],
    ['a later choice', SERVICE_JOBS, object({ ...JOB, tier: 'gold' }), 'spec.tier "gold": unknown'],
    ['no spec at all', ROLES, object(undefined), 'spec: '],
    ['a malformed status', ROLES, object({ path: 'web' }, { tasks: 'many' }), 'status.tasks: '],
  ])('an object with %s is refused, and the error names the field', (_what, ref, raw, path) => {
    expect((errorOf(ref, raw) as Error).message).toMatch(new RegExp(`^${path}`));
  });
});

describe('the known part of an object with settings of a later release', () => {
  const known = (ref: ResourceRef, raw: KubeObject) => knownPartFor(ref)(raw, errorOf(ref, raw));

  test('of a Role lacks only the unknown fields and choices', () => {
    const sharing = { reclaim: 'Auction', afterSeconds: 5 };
    expect(
      known(ROLES, object({ path: 'web', tiers: ['gold', 'production'], sharing, x: 1 })),
    ).toEqual(object({ path: 'web', tiers: ['production'], sharing: { afterSeconds: 5 } }));
  });
  test('is not used for a job, or if it is invalid', () => {
    expect(known(SERVICE_JOBS, object({ ...JOB, x: 1 }))).toBeUndefined();
    const tierLimits = [{ tier: 'gold', limits: { cpus: '1' } }];
    expect(known(QUOTAS, object({ role: 'web', tierLimits }))).toBeUndefined();
  });
});

describe('the substitute for an invalid object', () => {
  const standIn = (ref: ResourceRef, raw: KubeObject) => substituteFor(ref)(raw, errorOf(ref, raw));

  test('a Quota gets zero limits for its role', () => {
    expect(standIn(QUOTAS, object({ role: 'web', limits: { cpus: 'lots' } }))).toEqual({
      metadata: { name: 'a', resourceVersion: '7' },
      spec: { role: 'web', limits: { cpus: '0', mem: '0' } },
    });
  });
  test('is not created for a Quota without a role, or for unsupported kinds', () => {
    expect(standIn(QUOTAS, object({ limits: {} }))).toBeUndefined();
    expect(standIn(SERVICE_JOBS, object({}))).toBeUndefined();
  });
  test('an Agent with an invalid spec is frozen, while an Agent with an invalid status only loses that status', () => {
    expect(standIn(AGENTS, object({ freeze: 'maybe' }))).toMatchObject({ spec: { freeze: true } });
    const reportWrong = object({ mode: 'Shared' }, { tasks: 'many' });
    const standing = standIn(AGENTS, reportWrong);
    expect(standing).toMatchObject({ spec: { mode: 'Shared' } });
    expect(standing).not.toHaveProperty('status');
  });
});
