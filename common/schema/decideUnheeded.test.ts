import { expect, test } from '@jest/globals';
import { namespaceIn, ownedPod } from '../../test/support/ownedPod.ts';
import { ADMISSION_GATE, ADMITTED_AS } from '../model/guest.ts';
import { ANNOTATION, LABEL } from '../model/labels.ts';
import { decideUnheeded, type Written } from './decideUnheeded.ts';
import type { Pod } from './kubeObjects.ts';

const REVOCABLE = { 'mezzo.dev/tier': 'revocable' };
const PLAIN = { name: 'apps' };
const COUNTED = namespaceIn('web').metadata;
const MANAGED = namespaceIn('web', { admits: true }).metadata;
const GATED = { schedulingGates: [{ name: ADMISSION_GATE }] };
const MOVED = {
  containers: [
    { name: 'app', resources: { requests: { cpu: '0', 'mezzo.dev/revocable-cpu': '100' } } },
  ],
};

function pod(labels: object, spec = {}, metadata = {}, owner = 'Job/scan'): Pod {
  const plain = ownedPod('scan-a', { owner, labels: labels as never });
  return {
    metadata: { ...plain.metadata, uid: 'a', ...metadata },
    spec: { ...plain.spec, ...spec },
  };
}
const admitted = (tier: string) => ({
  annotations: { [ADMITTED_AS]: JSON.stringify({ uid: 'a', tier }) },
});
const template = (labels = {}, spec = {}) => ({
  template: { metadata: { labels }, spec: { containers: pod({}).spec.containers, ...spec } },
});
const owner = (kind: string, labels: object, spec: object = template()) => ({
  kind,
  metadata: { name: 'scan', namespace: 'apps', labels: labels as never },
  spec,
});

const UNMANAGED =
  /^Mezzo does not manage namespace apps, so mezzo.dev\/tier=revocable has no effect; run `kubectl label namespace apps --overwrite mezzo.dev\/admit=true`/;
const ON_JOB =
  /^the label is on Job scan and not on its Pod template, .*; use spec.template.metadata.labels, and create the Job again$/;

// biome-ignore format: one row for each case
test.each<[string, Written, readonly RegExp[]]>([
  ['its namespace is not managed', { namespace: PLAIN, pod: pod(REVOCABLE) }, [UNMANAGED]],
  ['its namespace is only counted', { namespace: COUNTED, pod: pod({ ...REVOCABLE, 'mezzo.dev/role': 'web' }) }, [UNMANAGED]],
  ['it has an annotation in such a namespace', { namespace: PLAIN, pod: pod({}, {}, { annotations: REVOCABLE }) }, [UNMANAGED]],
  ['its CronJob has not run yet', { namespace: PLAIN, owner: owner('CronJob', {}, { jobTemplate: { spec: template(REVOCABLE) } }) }, [UNMANAGED]],
  ['it has other settings in such a namespace', { namespace: PLAIN, pod: pod({ 'mezzo.dev/role': 'web', 'mezzo.dev/gang-size': '4' }) }, [/^Mezzo does not manage .*, so mezzo.dev\/role=web, mezzo.dev\/gang-size=4 have no effect/]],
  ['its namespace is a kube namespace', { namespace: MANAGED, pod: pod(REVOCABLE, {}, { namespace: 'kube-system' }) }, [/^Mezzo never manages the Pods of namespace kube-system, .*; use another namespace$/]],
  ["its namespace is Mezzo's", { namespace: PLAIN, ownNamespace: 'apps', pod: pod(REVOCABLE) }, [/^Mezzo never manages the Pods of namespace apps/]],
  ['the label is on its Job', { namespace: MANAGED, owner: owner('Job', REVOCABLE), pod: pod({}) }, [ON_JOB]],
  ['the label is on its Job, in a plain namespace', { namespace: PLAIN, owner: owner('Job', REVOCABLE), pod: pod({}) }, [ON_JOB, UNMANAGED]],
  ['the label is on the Jobs of its CronJob', { namespace: MANAGED, owner: owner('CronJob', {}, { jobTemplate: { metadata: { labels: REVOCABLE }, spec: template() } }) }, [/^the label is on CronJob scan .*; use spec.jobTemplate.spec.template.metadata.labels$/]],
  ['the label is on its namespace', { namespace: { ...MANAGED, labels: { ...MANAGED.labels, ...REVOCABLE } }, pod: pod({}) }, [/^the label is on namespace apps and not on the Pod template/]],
  ['it missed the gate', { namespace: MANAGED, pod: pod(REVOCABLE) }, [/^the Pod did not pass Mezzo .*older than Mezzo or than the label.*; create the Pod again/]],
  ['it missed the gate, and has only a device', { namespace: MANAGED, pod: pod(REVOCABLE, { ...MOVED, resourceClaims: [{ name: 'gpu' }] }) }, [/^the Pod did not pass Mezzo/]],
  ['the user may not read its namespace', { pod: pod(REVOCABLE) }, [/^the Pod did not pass Mezzo .*; check that namespace apps has the label/]],
  ['it is older than the label of a Stage', { namespace: { ...MANAGED, annotations: { 'mezzo.dev/admit-since': '2026-02-01' } }, pod: pod({ 'mezzo.dev/priority': '5' }, {}, { creationTimestamp: '2026-01-01' }) }, [/^the Pod is older than the label mezzo.dev\/admit/]],
  ['it was labelled after its admission', { namespace: MANAGED, pod: pod(REVOCABLE, {}, admitted('preemptible')) }, [/^Mezzo has admitted the Pod in tier preemptible/]],
  ['its template names a node', { namespace: MANAGED, owner: owner('Job', {}, template(REVOCABLE, { nodeName: 'a' })), pod: pod(REVOCABLE) }, [/^the Pod sets spec.nodeName.*; use a nodeSelector/]],
  ['it belongs to a DaemonSet', { namespace: MANAGED, pod: pod(REVOCABLE, GATED, {}, 'DaemonSet/logs') }, [/^Mezzo never evicts the Pods of a DaemonSet/]],
  ['it has a system priority', { namespace: MANAGED, pod: pod(REVOCABLE, { priorityClassName: 'system-node-critical' }) }, [/^Mezzo reads only the role of Pods of the PriorityClass system-node-critical/]],
  ['its value is misspelt', { namespace: MANAGED, pod: pod({ 'mezzo.dev/tier': 'revokable' }) }, [/^mezzo.dev\/tier is `revokable`, but must be one of/]],
  ['its key is misspelt', { namespace: PLAIN, pod: pod({ 'mezzo.dev/teir': 'revocable' }) }, [/^mezzo.dev\/teir is no setting, but mezzo.dev\/tier is/]],
  ['its domain is wrong, which the gate does not see', { namespace: MANAGED, pod: pod({ 'mezzo.io/tier': 'revocable' }, GATED) }, [/^mezzo.io\/tier is no setting/]],
])('a Pod is told the cause if %s', (_when, written, patterns) => {
  expect(decideUnheeded(written).map(({ message }) => message)).toEqual(patterns.map((each) => expect.stringMatching(each)));
});

// biome-ignore format: one row for each case
test.each<[string, Written]>([
  ['has no setting', { namespace: PLAIN, owner: owner('Job', {}), pod: pod({ 'mezzo.example.com/tier': 'web' }) }],
  ['borrows', { namespace: MANAGED, owner: owner('Job', REVOCABLE, template(REVOCABLE)), pod: pod(REVOCABLE, MOVED, admitted('revocable')) }],
  ['borrows, although its namespace has lost the label', { namespace: PLAIN, pod: pod(REVOCABLE, MOVED, admitted('revocable')) }],
  ['borrows after the watchdog removed its gate', { namespace: MANAGED, pod: pod(REVOCABLE, MOVED) }],
  ['is an old replica of a template that now has the label', { namespace: MANAGED, owner: owner('Deployment', REVOCABLE, template(REVOCABLE)), pod: pod({}) }],
  ['gets its reason at the gate', { namespace: MANAGED, pod: pod({ 'mezzo.dev/tier': 'revokable', 'mezzo.dev/gangsize': '2' }, GATED) }],
  ['will get its reason at the gate', { namespace: MANAGED, owner: owner('Deployment', {}, template({ 'mezzo.dev/tier': 'prod' })) }],
  ['names a role in a counted namespace', { namespace: COUNTED, pod: pod({ 'mezzo.dev/role': 'web' }) }],
  ['is protected before its namespace becomes managed', { namespace: PLAIN, pod: pod({ 'mezzo.dev/tier': 'production', 'mezzo.dev/movable': 'false' }) }],
  ['is a task', { namespace: PLAIN, pod: pod({ ...REVOCABLE, [LABEL.framework]: 'a' }, {}, { annotations: { [ANNOTATION.rolePath]: 'web' } }) }],
  ['has an owner whose spec is unknown', { namespace: MANAGED, owner: owner('Workflow', REVOCABLE, {}), pod: pod({}) }],
])('a Pod is told nothing if it %s', (_when, written) => {
  expect(decideUnheeded(written)).toEqual([]);
});

test("none of Mezzo's other keys passes for a misspelt setting", () => {
  const keys = [...Object.values(LABEL), ...Object.values(ANNOTATION)].filter(
    (key) => key !== LABEL.framework && key !== LABEL.tier,
  );
  const labels = Object.fromEntries(keys.map((key) => [key, 'a']));
  expect(decideUnheeded({ namespace: MANAGED, pod: pod(labels) })).toEqual([]);
});

const job = (kind: string, labels: object, spec: object, metadata = {}) => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind,
  metadata: { name: 'scan', labels: labels as never, ...metadata },
  spec,
});
const SPEC = { role: 'eng/web', tier: 'preemptible', pools: ['a', 'b'] };
const OF_CRON = {
  ownerReferences: [
    { apiVersion: 'mezzo.dev/v1alpha1', kind: 'CronJob', name: 'a', uid: 'a', controller: true },
  ],
};

// biome-ignore format: one row for each case
test.each<[string, Written['owner'], readonly string[]]>([
  ['the label of a tier', job('ServiceJob', REVOCABLE, SPEC), ['ServiceJob scan takes its settings from its spec, so mezzo.dev/tier=revocable has no effect; set spec.tier instead']],
  ['an annotation', job('AdhocJob', {}, SPEC, { annotations: { 'mezzo.dev/gang-size': '4' } }), ['AdhocJob scan takes its settings from its spec, so mezzo.dev/gang-size=4 has no effect; set spec.gang.minCount instead']],
  ['a label for its runs', job('CronJob', {}, { jobTemplate: { labels: REVOCABLE, spec: SPEC } }), ['CronJob scan takes its settings from its spec, so mezzo.dev/tier=revocable has no effect; set spec.jobTemplate.spec.tier instead']],
  ['a setting without a field', job('AdhocJob', { 'mezzo.dev/children': '2' }, SPEC), ['AdhocJob scan takes its settings from its spec, so mezzo.dev/children=2 has no effect; remove the label']],
  ['labels that repeat its fields', job('ServiceJob', { 'mezzo.dev/tier': 'preemptible', 'mezzo.dev/role': 'eng.web' }, SPEC, { annotations: { 'mezzo.dev/pools': 'a, b' } }), []],
  ['a label that repeats the field of its runs', job('CronJob', REVOCABLE, { jobTemplate: { spec: { tier: 'revocable' } } }), []],
  ['a label of its CronJob', job('AdhocJob', REVOCABLE, SPEC, OF_CRON), []],
  ['a Pod template in a plain namespace', job('ServiceJob', REVOCABLE, { tier: 'revocable', podTemplate: template(REVOCABLE).template }), []],
])('what a job of Mezzo is told if it has %s', (_what, holder, messages) => {
  expect(decideUnheeded({ namespace: PLAIN, owner: holder }).map(({ message }) => message)).toEqual(messages);
});
