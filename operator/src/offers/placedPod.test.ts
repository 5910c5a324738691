import { expect, test } from '@jest/globals';
import { agentId, taskId } from '../../../common/model/ids.ts';
import { AGENT_GATE, ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { NO_RESOURCES } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { matchesNode } from '../placement/podRules/nodeSelector.ts';
import { placedPod } from './placedPod.ts';

const place = (spec: Partial<Pod['spec']>, isOnlyHere = false): Pod => {
  const pod = { metadata: { name: 'shop-0' }, spec: { containers: [], ...spec } };
  const amounts = { resources: NO_RESOURCES, revocable: NO_RESOURCES };
  const launch = { task: taskId('t'), pod, isOnlyHere, ...amounts };
  return placedPod(launch, agentId('node-1'), NO_RESOURCES);
};
const classOf = (tier: string, spec: Partial<Pod['spec']> = {}): string | undefined => {
  const metadata = { name: 'shop-0', labels: { [LABEL.tier]: tier } };
  const pod = { metadata, spec: { containers: [], ...spec } };
  const launch = { task: taskId('t'), pod, resources: NO_RESOURCES, revocable: NO_RESOURCES };
  const classes = { production: 'high' };
  return placedPod(launch, agentId('node-1'), NO_RESOURCES, classes).spec.priorityClassName;
};
const gated = { schedulingGates: [{ name: AGENT_GATE }] };

test('sets nodeName, or records the chosen agent in an annotation if the Pod is gated', () => {
  expect(place({}).spec.nodeName).toBe('node-1');
  const later = place(gated);
  expect(later.spec).toEqual({ containers: [], ...gated });
  expect(later.metadata.annotations).toEqual({ [ANNOTATION.agent]: 'node-1' });
});

test('a Pod has the priority class of its tier, unless its template names one', () => {
  expect(classOf('production')).toBe('high');
  expect(classOf('production', gated)).toBe('high');
  expect(classOf('production', { priorityClassName: 'own' })).toBe('own');
  expect(classOf('preemptible')).toBeUndefined();
});

test("pins a gated Pod to its agent when job constraints require it, and keeps the template's node affinity", () => {
  const disk = (value: string) => ({
    matchExpressions: [{ key: 'disk', operator: 'In' as const, values: [value] }],
  });
  const nodeSelectorTerms = [disk('ssd'), disk('nvme')];
  const required = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  const termsOf = ({ spec }: Pod) =>
    spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
      ?.nodeSelectorTerms ?? [];
  const ssd = { disk: 'ssd' };
  const free = termsOf(place(gated, true));
  expect(matchesNode(free, { name: 'node-1', labels: {} })).toBe(true);
  expect(matchesNode(free, { name: 'node-2', labels: {} })).toBe(false);
  const choosy = termsOf(place({ ...gated, affinity: { nodeAffinity: required } }, true));
  expect(matchesNode(choosy, { name: 'node-1', labels: ssd })).toBe(true);
  expect(matchesNode(choosy, { name: 'node-1', labels: {} })).toBe(false);
  expect(matchesNode(choosy, { name: 'node-2', labels: ssd })).toBe(false);
});
