import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { CONFIG_MAPS, NAMESPACES, ROLE_BINDINGS } from '../../../common/schema/kubeKinds.ts';
import { API_VERSION, STAGES } from '../../../common/schema/mezzoKinds.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { DEFAULT_STAGE_CONFIG } from '../../../operator/src/platform/stage/stageConfig.ts';
import { clientFor } from '../kube/harness.ts';

const OPERATOR = 'system:serviceaccount:mezzo-system:mezzo-operator';
const ALLOWED = 'the request is allowed';
const MARKED = 'only Mezzo marks a namespace';
const ANN = { base: 'shared', owner: 'ann', role: 'sandbox' };

type Request = (api: KubeApi, options: ReturnType<typeof as>) => Promise<unknown>;

const as = (user: string) => ({
  dryRun: true,
  fieldManager: 'test',
  impersonate: { user, groups: [OPERATOR, 'otto'].includes(user) ? [] : ['developers'] },
});
const stage = (name: string, spec: object) => ({
  apiVersion: API_VERSION,
  kind: 'Stage',
  metadata: { name },
  spec,
});
const create =
  (name: string, spec: object): Request =>
  (api, options) =>
    api.create(STAGES, stage(name, spec), options);
const edit =
  (name: string, spec: object): Request =>
  (api, options) =>
    api.patch(STAGES, { name }, 'merge', { spec }, options);
const remove =
  (ref: ResourceRef, name: string): Request =>
  (api, options) =>
    api.delete(ref, { name }, options);
const apply =
  (ref: ResourceRef, metadata: KubeObject['metadata'], fields: object): Request =>
  (api, options) =>
    api.patch(
      ref,
      metadata,
      'apply',
      { apiVersion: 'v1', kind: ref.kind, metadata, ...fields },
      options,
    );
const bind = (namespace: string, name: string, role = 'edit'): Request =>
  apply(
    ROLE_BINDINGS,
    { namespace, name: 'mezzo-stage-owner' },
    {
      apiVersion: `${ROLE_BINDINGS.group}/v1`,
      roleRef: { kind: 'ClusterRole', name: role },
      subjects: [{ kind: 'User', name }],
    },
  );
const ownedBy = (name: string) => ({
  ownerReferences: [{ apiVersion: API_VERSION, kind: 'Stage', name, uid: '1' }],
});
const forUser = (user: string) => ({ annotations: { 'mezzo.dev/stage-owner': user } });
const namespaceWith =
  (name: string, metadata: object): Request =>
  (api, options) =>
    api.create(NAMESPACES, { metadata: { name, ...metadata } }, options);
const createNamespace = (name: string, labels = DEFAULT_STAGE_CONFIG.namespaceLabels): Request =>
  namespaceWith(name, { labels, ...ownedBy(name) });
const markNamespace =
  (metadata: object, part: { readonly subresource?: 'status' } = {}): Request =>
  (api, options) =>
    api.patch(NAMESPACES, { name: 'stage-ann' }, 'merge', { metadata }, { ...options, ...part });

const MANAGED = {
  labels: { 'mezzo.dev/admit': 'true' },
  annotations: { 'mezzo.dev/admit-since': '2030-01-01T00:00:00Z' },
};

/**
 * Ann owns `stage-ann` and may edit the namespace `team`. Nina may also create and change
 * namespaces. Only Otto is no developer: he may write Stages, and bind `edit`.
 */
const CASES: { readonly [user: string]: readonly [string, Request, string][] } = {
  ann: [
    ['creates a stage', create('stage-a', ANN), ALLOWED],
    ['creates a stage in her namespace', create('team', { base: 'shared' }), ALLOWED],
    ['extends her stage', edit('stage-ann', { expiresAt: '2999-01-01T00:00:00Z' }), ALLOWED],
    ['names a closed role', create('stage-a', { ...ANN, role: 'staging' }), 'may not charge'],
    ['names a closed base', create('stage-a', { ...ANN, base: 'web' }), 'spec.base takes'],
    ['changes to a closed base', edit('stage-ann', { base: 'web' }), 'spec.base takes'],
    ['changes the owner', edit('stage-ann', { owner: null }), 'may not be changed'],
    ['changes the role later', edit('stage-ann', { role: 'other' }), 'may not be changed after'],
    ['deletes a base', remove(STAGES, 'stage-ann'), 'is the base of stage-eve'],
    ['creates a namespace', namespaceWith('stage-a', {}), 'cannot create resource'],
  ],
  nina: [
    ['creates a namespace', namespaceWith('stage-a', {}), ALLOWED],
    ['creates a namespace that a Stage owns', namespaceWith('stage-a', ownedBy('stage-a')), MARKED],
    ['creates a namespace with an owner', namespaceWith('stage-a', forUser('nina')), MARKED],
    ['gives a namespace to a Stage', markNamespace(ownedBy('stage-ann')), MARKED],
    ['changes the owner of a namespace', markNamespace(forUser('nina')), MARKED],
    [
      'changes the owner through the status',
      markNamespace(forUser('nina'), { subresource: 'status' }),
      MARKED,
    ],
    ['labels the namespace of a stage', markNamespace({ labels: { a: 'b' } }), ALLOWED],
    ['removes the owner of a namespace', markNamespace({ annotations: null }), ALLOWED],
  ],
  otto: [
    [
      'asks for a namespace',
      create('stage-a', { owner: 'otto', role: 'sandbox' }),
      'create on stages/namespace',
    ],
  ],
  bob: [
    ['names another owner', create('stage-a', ANN), 'spec.owner must be bob'],
    ["uses ann's namespace", create('team', {}), 'in namespace team'],
    ["edits ann's stage", edit('stage-ann', { parameters: { a: 'b' } }), 'belongs to ann'],
    ["deletes ann's stage", remove(STAGES, 'stage-ann'), 'belongs to ann'],
    ['edits the shared stage', edit('shared', { parameters: { a: 'b' } }), 'in namespace shared'],
    ['deletes the shared stage', remove(STAGES, 'shared'), 'in namespace shared'],
  ],
  [OPERATOR]: [
    ['creates the namespace of a stage', createNamespace('stage-a'), ALLOWED],
    ['creates another namespace', createNamespace('other'), 'may create only'],
    ['omits Pod Security', createNamespace('stage-a', {}), 'may create only'],
    ["makes a stage's namespace managed", markNamespace(MANAGED), ALLOWED],
    [
      'also changes its Pod Security',
      markNamespace({
        labels: { ...MANAGED.labels, 'pod-security.kubernetes.io/enforce': 'privileged' },
      }),
      'may only add the label',
    ],
    [
      'also changes its owner',
      markNamespace({ ...MANAGED, ...forUser('bob') }),
      'may only add the label',
    ],
    [
      'makes another namespace managed',
      (api, options) =>
        api.patch(NAMESPACES, { name: 'team' }, 'merge', { metadata: MANAGED }, options),
      'may only add the label',
    ],
    ['deletes a namespace', remove(NAMESPACES, 'stage-ann'), 'cannot delete'],
    ['binds the owner', bind('stage-ann', 'ann'), ALLOWED],
    ['binds another user', bind('stage-ann', 'bob'), 'may bind only'],
    ['binds in another namespace', bind('team', 'ann'), 'may bind only'],
    ['binds another ClusterRole', bind('stage-ann', 'ann', 'admin'), 'is forbidden'],
    [
      'writes parameters',
      apply(CONFIG_MAPS, { namespace: 'team', name: 'mezzo-stage' }, {}),
      ALLOWED,
    ],
    [
      'writes another ConfigMap',
      apply(CONFIG_MAPS, { namespace: 'team', name: 'a' }, {}),
      'cannot patch',
    ],
  ],
};

/** Registers the tests in the suite of a cluster that has the chart's RBAC rules and policies. */
export function describeStagePolicies(cluster: () => TestCluster): void {
  describe('the admission policies for stages', () => {
    let api: KubeApi;
    const outcome = (user: string, request: Request) =>
      request(api, as(user)).then(() => ALLOWED, errorMessage);

    beforeAll(async () => {
      const { kubectl } = cluster();
      api = clientFor(cluster());
      await kubectl(['create', '-f', join(REPOSITORY, 'examples/stage/platform.yaml')]);
      const name = 'stage-ann';
      const marks = { labels: { 'mezzo.dev/stage': name }, ...forUser('ann') };
      for (const metadata of [{ name: 'team' }, { name, ...marks }])
        await api.create(NAMESPACES, { metadata });
      for (const command of [
        'create clusterrole nina --verb=create,patch --resource=namespaces,namespaces/status',
        'create clusterrole otto --verb=* --resource=stages.mezzo.dev,clusterroles',
        'create clusterrolebinding nina --clusterrole=nina --user=nina',
        'create clusterrolebinding otto --clusterrole=otto --user=otto',
        '-n team create rolebinding ann --clusterrole=edit --user=ann',
      ])
        await kubectl(command.split(' '));
      await api.create(STAGES, stage(name, ANN));
      const status = { provisioned: true, dependants: ['stage-eve'] };
      await api.patch(STAGES, { name }, 'merge', { status }, { subresource: 'status' });
      const may = async (user: string) =>
        (await outcome(user, create('team', { base: 'shared' }))) === ALLOWED;
      const isInEffect = async () => (!(await may('bob')) && (await may('ann'))) || undefined;
      await waitFor('the bindings and policies are in effect', isInEffect, { timeoutMs: 60_000 });
    }, 120_000);

    for (const [user, cases] of Object.entries(CASES))
      test.each(cases)(`${user} %s`, async (_, request, expected) => {
        expect(await outcome(user, request)).toContain(expected);
      });
  });
}
