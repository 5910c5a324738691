import { expect, test } from '@jest/globals';

const JOB = {
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  name: 'j',
  uid: 'u',
  controller: true,
};

function mesh(image = 'docker.io/istio/proxyv2:1.27.0', ...more: readonly string[]) {
  const capabilities = { drop: ['ALL'], add: ['NET_ADMIN', 'NET_RAW', ...more] };
  return [{ name: 'istio-init', image, securityContext: { capabilities, runAsUser: 0 } }];
}

const task = (spec: object, ownerReferences: readonly object[] = [JOB]) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name: 'meshed',
    namespace: 'open-host-network',
    labels: { 'mezzo.dev/framework': 'mezzo' },
    ownerReferences,
  },
  spec: { containers: [{ name: 'task', image: 'busybox' }], ...spec },
});

/** Tests `admissionPolicy.meshImages`. `refusalOf` makes a dry run as the operator. */
export function testMeshPolicy(refusalOf: (pod: object) => Promise<string>): void {
  test('allows the init container of a listed mesh, for frameworks too', async () => {
    for (const owners of [[JOB], []])
      expect(await refusalOf(task({ initContainers: mesh() }, owners))).toBe('');
  });

  test('names the container and the image of a mesh that is not listed', async () => {
    expect(await refusalOf(task({ initContainers: mesh('docker.io/istio/proxyv2-x:1') }))).toMatch(
      /init container istio-init .* admission added it .*meshImages.*proxyv2-x:1/,
    );
  });

  test.each([
    ['in an ordinary container', { containers: mesh() }],
    ['with another capability', { initContainers: mesh(undefined, 'SYS_ADMIN') }],
    ["on the node's network", { initContainers: mesh(), hostNetwork: true }],
  ])("refuses a mesh's capabilities %s", async (_, spec) => {
    expect(await refusalOf(task(spec))).toContain('no capability but');
  });
}
