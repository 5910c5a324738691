import { expect, test } from '@jest/globals';
import { missingRight } from './missingRight.ts';

const USER = 'system:serviceaccount:mezzo-system:mezzo-operator';

test.each([
  [
    `pods "web-1-0-0" is forbidden: User "${USER}" cannot create resource "pods" in API group "" in the namespace "web"`,
    `Mezzo may not create pods in namespace web: the chart value operator.watchNamespaces leaves it out, or ${USER} has lost the permission`,
  ],
  [
    `roles.mezzo.dev "web" is forbidden: User "${USER}" cannot patch resource "roles" in API group "mezzo.dev" at the cluster scope: RBAC: not found`,
    `Mezzo may not patch roles in this cluster: the chart value operator.watchNamespaces leaves it out, or ${USER} has lost the permission`,
  ],
  [
    `pods "web-1-0-0" is forbidden: ValidatingAdmissionPolicy 'mezzo-task-pods' with binding 'mezzo-task-pods' denied request: tasks may not run in kube-* namespaces`,
    'tasks may not run in kube-* namespaces',
  ],
  [
    'pods "web-1-0-0" is forbidden: exceeded quota: pods, requested: pods=1, used: pods=5, limited: pods=5',
    'pods "web-1-0-0" is forbidden: exceeded quota: pods, requested: pods=1, used: pods=5, limited: pods=5',
  ],
])('%s', (message, words) => {
  expect(missingRight(message)).toBe(words);
});
