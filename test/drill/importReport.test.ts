import { expect, test } from '@jest/globals';
import { importMarathon } from '../../cli/src/import/marathon.ts';
import { report } from '../../cli/src/import/report.ts';
import { describeJob, parseImportReport } from './importReport.ts';

const app = (more: object = {}): object => ({
  id: '/shop/web',
  instances: 2,
  cmd: 'serve',
  container: { docker: { image: 'web:1' } },
  ...more,
});

test('parses the import report job by job', () => {
  const apps = [app({ tty: true }), app({ id: 'pod', containers: [{ name: 'a' }, { name: 'b' }] })];
  const { said, objects } = report(importMarathon(apps, { role: '*' }));
  expect(parseImportReport(`${said}--role names another one\n`, 'apps.json')).toEqual([
    {
      about: '/shop/web: ServiceJob shop-web',
      isWritten: true,
      notes: [expect.stringMatching(/^tty: /)],
    },
    { about: '/pod: NOT WRITTEN', isWritten: false, notes: [expect.stringMatching(/podTemplate/)] },
  ]);
  expect(objects.map(describeJob)).toEqual(['ServiceJob shop-web: 2 × 1, 128Mi']);
});

test('a read error is attributed to a file only if it names that file', () => {
  expect(parseImportReport('mezzo: a/b.json:23:31: a comma too many\n', 'a/b.json')).toEqual([
    { about: 'a/b.json', isWritten: false, notes: [':23:31: a comma too many'] },
  ]);
  expect(parseImportReport('mezzo: this is no app\n', 'a/b.json')).toEqual([]);
  expect(parseImportReport('stay with Kubernetes: Service web\n', 'a/b.json')).toEqual([
    { about: 'stay with Kubernetes', isWritten: false, notes: ['Service web'] },
  ]);
});

test("describeJob includes a job's schedule, and omits the resources of a job that has a podTemplate", () => {
  const metadata = { name: 'tick' };
  const common = { apiVersion: 'mezzo.dev/v1alpha1', metadata };
  const template = { resources: { cpus: '100m', mem: '128Mi' } };
  const spec = { schedule: '0 5 * * *', jobTemplate: { spec: { template } } };
  expect(describeJob({ ...common, kind: 'CronJob', spec })).toBe(
    'CronJob tick: 0 5 * * *, 1 × 100m, 128Mi',
  );
  expect(describeJob({ ...common, kind: 'AdhocJob', spec: { podTemplate: {} } })).toBe(
    'AdhocJob tick: 1 × podTemplate',
  );
});
