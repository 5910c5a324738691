import { expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import type { Metadata } from '../../../cli/src/doctor/facts.ts';
import { contentsOf } from '../../../cli/src/doctor/releaseContents.ts';
import { renderChart } from '../../../local-cluster/up/renderChart.ts';

// `mezzo doctor` relies on the list in `_contents.tpl`, so it must say what the chart installs.

interface Manifest {
  readonly kind: string;
  readonly metadata: Metadata;
}

async function render(...flags: readonly string[]) {
  const text = await renderChart(['--kube-version=1.36.0', ...flags]);
  const manifests = (loadAll(text) as (Manifest | null)[]).filter((one) => one !== null);
  const ofKind = (kind: string) =>
    manifests.flatMap((one) => (one.kind === kind ? one.metadata : []));
  return {
    contents: contentsOf(ofKind('FlowSchema')) ?? contentsOf(ofKind('ClusterRoleBinding')),
    names: (kind: string) =>
      ofKind(kind)
        .map(({ name }) => name)
        .toSorted(),
  };
}

test.each([
  '--set=guests.gate=policy',
  '--set=guests.gate=webhook',
  '--set=guests.gate=none,crds.enabled=false,agent.enabled=false,rbac.markAgentGone=false',
  '--set=rbac.create=false,rbac.markAgentGone=true',
  '--set=rbac.markAgentGone=false,agent.labelNodes=true',
  '--set=console.enabled=true,placeholders.enabled=true,agent.actuator.enabled=true,rbac.impersonate.enabled=true',
])('the release lists exactly its policies and their bindings with %s', async (flag) => {
  const { contents, names } = await render(flag);
  expect(contents?.policies).toEqual(names('ValidatingAdmissionPolicy'));
  expect(contents?.policies).toEqual(names('ValidatingAdmissionPolicyBinding'));
});

test.each([
  ['policy', 'MutatingAdmissionPolicy'],
  ['webhook', 'MutatingWebhookConfiguration'],
])('it lists its CRDs, and the %s that sets the gate', async (gate, kind) => {
  const { contents, names } = await render(`--set=guests.gate=${gate}`);
  expect(contents?.crds).toEqual(names('CustomResourceDefinition'));
  expect(names(kind)).toContain(contents?.gate);
});

test('policies that are turned off stay listed, so that doctor reports them', async () => {
  const { contents } = await render('--set=admissionPolicy.enabled=false');
  expect(contents).toEqual((await render()).contents);
});
