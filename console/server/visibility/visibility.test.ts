import { expect, test } from '@jest/globals';
import type { AccessQuestion } from '../../../common/access/accessReview.ts';
import type { AnyRow, TableMaps } from '../feed/feedRows.ts';
import { newNamespaces, visibilityOf } from './visibility.ts';

const row = (fields: object): AnyRow => fields as unknown as AnyRow;
const ROWS = {
  role: ['roles', row({ role: 'eng' })],
  agent: ['agents', row({ agent: 'node-1' })],
  'job in shop': ['jobs', row({ job: 'ServiceJob/shop/web' })],
  'cron job in shop': ['jobs', row({ job: 'CronJob/shop/tick' })],
  'job in ml': ['jobs', row({ job: 'ServiceJob/ml/train' })],
  'Deployment in shop': ['jobs', row({ job: 'Deployment/shop/wiki' })],
  'Deployment in ml': ['jobs', row({ job: 'Deployment/ml/wiki' })],
  'task in shop': ['tasks', row({ task: 'shop/web-0-0' })],
  'task in ml': ['tasks', row({ task: 'ml/train-0-0' })],
  'framework in ml': ['frameworks', row({ framework: 'f-1', namespace: 'ml' })],
  'scheduler of jobs': ['frameworks', row({ framework: 'mezzo-jobs' })],
  offer: ['offers', row({ offer: 'o-1', framework: 'f-1' })],
} as const;

const tables = (): TableMaps => {
  const maps = { roles: new Map(), jobs: new Map(), agents: new Map() };
  const more = { frameworks: new Map(), offers: new Map(), tasks: new Map() };
  const all = { ...maps, ...more } as { readonly [table: string]: Map<string, AnyRow> };
  for (const [name, [table, tableRow]] of Object.entries(ROWS)) all[table]?.set(name, tableRow);
  return all as unknown as TableMaps;
};

const seenWith = async (...rights: readonly string[]) => {
  const may = (question: AccessQuestion): Promise<boolean> => {
    const { resource, namespace = '*' } = question as { resource: string; namespace?: string };
    return Promise.resolve(rights.includes(`${resource} ${namespace}`));
  };
  const visibility = await visibilityOf(tables(), may);
  const seen = Object.entries(ROWS).filter(([, [table, tableRow]]) =>
    visibility.sees(table, tableRow),
  );
  return { ...visibility, seen: seen.map(([name]) => name) };
};

test('a user without permissions sees no rows and is told which permissions are missing', async () => {
  const { seen, missing, isWhole } = await seenWith();
  expect(seen).toEqual([]);
  expect(isWhole).toBe(false);
  expect(missing).toMatchObject({
    tasks: 'list pods',
    jobs: 'list servicejobs.mezzo.dev, list cronjobs.mezzo.dev, list adhocjobs.mezzo.dev, list pods',
  });
});

test('users see only the kinds and namespaces they may list', async () => {
  expect((await seenWith('pods shop', 'servicejobs *')).seen).toEqual([
    'job in shop',
    'job in ml',
    'Deployment in shop',
    'task in shop',
  ]);
  const { seen, missing } = await seenWith('agents *', 'frameworks ml');
  expect(seen).toEqual(['agent', 'framework in ml', 'scheduler of jobs', 'offer']);
  expect(missing.agents).toBeUndefined();
});

test('finds the one permitted namespace among hundreds', async () => {
  const all = tables();
  const jobs = all.jobs as unknown as Map<string, AnyRow>;
  for (let count = 0; count < 400; count += 1)
    jobs.set(`job ${count}`, row({ job: `ServiceJob/team-${count}/web` }));
  const { sees } = await visibilityOf(all, (question) =>
    Promise.resolve('namespace' in question && question.namespace === 'team-399'),
  );
  expect(sees('jobs', row({ job: 'ServiceJob/team-399/web' }))).toBe(true);
  expect(sees('jobs', row({ job: 'ServiceJob/team-398/web' }))).toBe(false);
});

test('users get the same visibility key only if they have the same permissions', async () => {
  const [first, same, other] = [
    await seenWith('pods shop'),
    await seenWith('pods shop'),
    await seenWith('pods ml'),
  ];
  expect(first.key).toBe(same.key);
  expect(first.key).not.toBe(other.key);
});

test('reports a namespace as new only the first time it appears in a change', () => {
  const known = new Set<string>();
  const changes = new Map([['tasks', new Map([['task in shop', undefined]])]] as const);
  expect(newNamespaces(tables(), changes, known)).toBe(true);
  expect(newNamespaces(tables(), changes, known)).toBe(false);
});
