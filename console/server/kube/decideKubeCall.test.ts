import { expect, test } from '@jest/globals';
import { decideKubeCall } from './decideKubeCall.ts';

const decide = (method: string, address: string, body: unknown = {}) => {
  const [path = '', query] = address.split('?', 2);
  return decideKubeCall({ method, path, query: new URLSearchParams(query), body });
};
const JOB = 'apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs/checkout';

test.each([
  ['GET', JOB],
  ['GET', 'apis/mezzo.dev/v1alpha1/quotas?limit=500'],
  ['PATCH', `${JOB}/scale?dryRun=All&fieldValidation=Strict`],
  ['POST', 'apis/mezzo.dev/v1alpha1/maintenancewindows'],
  ['GET', 'api/v1/namespaces/shared/configmaps/shop'],
  ['POST', 'api/v1/namespaces/stage-ann/configmaps'],
  ['DELETE', `${JOB}?propagationPolicy=Foreground`],
  ['GET', 'api/v1/namespaces/shop/pods/checkout-1-0'],
  [
    'GET',
    'apis/apps/v1/namespaces/shop/controllerrevisions?labelSelector=mezzo.dev%2Fjob-uid%3Du-1',
  ],
  ['GET', 'apis/mezzo.dev/v1alpha1/roles?fieldSelector=spec.path%3Deng%2Fweb'],
  ['POST', 'apis/authorization.k8s.io/v1/selfsubjectaccessreviews'],
])('forwards %s %s unchanged', (method, path) => {
  expect(decide(method, path)).toEqual({ ok: true, value: { method, path: `/${path}` } });
});

test.each([
  ['DELETE', 'apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs', /use kubectl/],
  ['GET', 'apis/mezzo.dev/v1alpha1/servicejobs?watch=true', /parameter watch/],
  ['PATCH', `${JOB}/status`, /use kubectl/],
  ['GET', 'api/v1/namespaces/shop/secrets/tls', /use kubectl/],
  ['GET', 'api/v1/namespaces/shop/pods/web/exec', /use kubectl/],
  ['GET', 'apis/mezzo.dev/v1alpha1/namespaces/../../../api/v1/secrets', /use kubectl/],
  ['GET', `${JOB}/../../../../../../api/v1/nodes`, /use kubectl/],
  ['GET', 'apis/mezzo.dev/v1alpha1/namespaces/a%2f..%2fb/servicejobs', /use kubectl/],
  ['CONNECT', JOB, /use kubectl/],
  ['DELETE', 'api/v1/namespaces/shop/pods/web', /needs preconditions\.uid/],
])('rejects the request %s %s', (method, path, said) => {
  expect(decide(method, path)).toEqual({ ok: false, refusal: expect.stringMatching(said) });
});

test('allows deleting a Pod with a uid precondition', () => {
  const body = { preconditions: { uid: 'u-1' } };
  expect(decide('DELETE', 'api/v1/namespaces/shop/pods/web', body).ok).toBe(true);
});
