import { expect, test } from '@jest/globals';
import { applyFractions } from './apply.ts';

const GROUP = 'admissionregistration.k8s.io';
const VERSIONS = ['v1', 'v1beta1', 'v1alpha1'].map((name) => ({
  groupVersion: `${GROUP}/${name}`,
}));

test.each([
  { served: 'v1', applied: ['v1', 'v1'] },
  { served: 'v1beta1', applied: ['v1beta1', 'v1beta1'] },
  { served: 'v1alpha1', applied: [] },
  { served: 'no version', applied: [] },
])(
  'with MutatingAdmissionPolicy in $served, the policy and its binding are applied as $applied',
  async ({ served, applied }) => {
    const objects: unknown[] = [];
    await applyFractions(async (args, input) => {
      if (input !== undefined) objects.push(...(JSON.parse(input) as { items: unknown[] }).items);
      const kind = args.includes(`/apis/${GROUP}/${served}`) ? 'MutatingAdmissionPolicy' : 'Other';
      return JSON.stringify({ versions: VERSIONS, resources: [{ kind }] });
    });
    expect(objects).toMatchObject(applied.map((name) => ({ apiVersion: `${GROUP}/${name}` })));
  },
);
