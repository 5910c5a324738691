import { expect, test } from '@jest/globals';
import { importChronos } from './chronos.ts';
import { hintsOf } from './hints.ts';
import { importKubernetes } from './kubernetes.ts';

const cron = { name: 'a', command: 'run', schedule: 'R/2026-01-01T00:00:00Z/P1D' };
const hintsFor = (role: string, chosen?: string) =>
  hintsOf(
    importChronos(cron, { role, image: 'a:1' }, new Date('2026-06-01T00:00:00Z')).flatMap(
      ({ object }) => object ?? [],
    ),
    chosen,
  );

test('suggests --role only if a job has no role and --role was not given', () => {
  expect(hintsFor('*')).toContainEqual(expect.stringContaining('have role *'));
  expect(hintsFor('ops').join()).not.toContain('role');
  expect(hintsFor('*', '*').join()).not.toContain('role');
});

test('mentions the default user for Mesos imports, but not for Kubernetes imports', () => {
  expect(hintsFor('ops')).toEqual([expect.stringContaining('user 65534')]);
  const template = { spec: { containers: [{ image: 'a:1' }] } };
  const object = { kind: 'Deployment', metadata: { name: 'a' }, spec: { template } };
  const jobs = importKubernetes([object], { role: 'ops' }).flatMap(
    (converted) => converted.object ?? [],
  );
  expect(hintsOf(jobs, undefined)).toEqual([]);
});
