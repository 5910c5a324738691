import { expect, test } from '@jest/globals';
import { mezzoWith } from '../../test/support/fakeKubectl.ts';
import { explain } from './kubectl.ts';

const refusal = (verb: string, kind: string, where = 'in the namespace "shop"'): string =>
  `Error from server (Forbidden): ${kind}.mezzo.dev is forbidden: User "ann" cannot ${verb} resource "${kind}" in API group "mezzo.dev" ${where}`;

test.each([
  [refusal('list', 'roles', 'at the cluster scope'), '-mezzo-platform-viewer,'],
  [refusal('patch', 'agents', 'at the cluster scope'), 'to mezzo-system-mezzo-platform-editor'],
  [refusal('list', 'servicejobs', 'at the cluster scope'), 'ClusterRole view'],
  [refusal('patch', 'servicejobs'), 'ClusterRole edit'],
  ['error: You must be logged in to the server', 'log in to the cluster again'],
])('%s: explains who can grant the missing permission', (stderr, advice) => {
  const [said, advised, ...more] = explain({ stderr }).split('\n');
  expect(stderr).toContain(said);
  expect(advised).toContain(advice);
  expect(more).toEqual([]);
});

test.each([
  ['serviceJob', 'is written ServiceJob'],
  ['ServiceJob', 'not installed'],
])('explains why the cluster does not know the kind %s', (kind, advice) => {
  expect(
    explain({ stderr: `no matches for kind "${kind}" in version "mezzo.dev/v1alpha1"` }),
  ).toContain(advice);
});

test("does not blame Mezzo for another project's missing CRD", () => {
  const stderr = 'no matches for kind "JobSet" in version "jobset.x-k8s.io/v1alpha2"';
  expect(explain({ stderr })).toContain('install its controller');
});

test("reports kubectl's error if kubectl exits before it has read a large manifest", async () => {
  const input = `{apiVersion: v1, kind: A, metadata: {name: a}, data: ${'a'.repeat(8 * 2 ** 20)}}`;
  const args = ['job', 'diff', '-f', '-'];
  expect(await mezzoWith("echo 'error: no way' >&2; exit 1", { args, input })).toEqual({
    code: 1,
    stdout: '',
    stderr: 'mezzo: no way\n',
  });
});

test('a stray character in a kind is not blamed on the installation', () => {
  const stderr = 'no matches for kind "AdhocJob." in version "mezzo.dev/v1alpha1"';
  expect(explain({ stderr })).toContain('remove the other characters');
});

test('does not blame the manifest if the cluster is away', () => {
  const stderr =
    'error: error validating "q.yaml": error validating data: failed to download openapi: dial tcp 127.0.0.1:9: connect: connection refused; if you choose to ignore these errors, turn validation off with --validate=false';
  expect(explain({ stderr })).toMatch(/connection refused\n`kubectl config get-contexts` shows/);
});
