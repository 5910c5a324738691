import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { decideOwedTasks, type WaitingInstances } from './decideOwedTasks.ts';

const GIB = 2 ** 30;

interface Row {
  readonly name: string;
  readonly guarantees: { readonly [role: string]: Resources };
  readonly limits?: { readonly [role: string]: Resources };
  readonly consumed?: { readonly [role: string]: Resources };
  readonly waiting: readonly (Omit<WaitingInstances, 'role'> & { readonly role: string })[];
  readonly owed: { readonly [role: string]: number };
}

const ROWS: readonly Row[] = [
  {
    name: 'counts as many instances as fit in the guarantee',
    guarantees: { eng: { cpus: 4000 } },
    consumed: { eng: { cpus: 1000 } },
    waiting: [{ role: 'eng', tasks: 10, resources: { cpus: 900, mem: GIB } }],
    owed: { eng: 3 },
  },
  {
    name: 'ignores an instance that exceeds the unused guarantee',
    guarantees: { eng: { cpus: 4000 } },
    consumed: { eng: { cpus: 3600 } },
    waiting: [{ role: 'eng', tasks: 1, resources: { cpus: 900 } }],
    owed: { eng: 0 },
  },
  {
    name: 'counts pending instances of child roles',
    guarantees: { eng: { cpus: 4000 } },
    waiting: [
      { role: 'eng/web', tasks: 2, resources: { cpus: 1000 } },
      { role: 'eng/api', tasks: 5, resources: { cpus: 1000 } },
      { role: 'ops', tasks: 5, resources: { cpus: 1000 } },
    ],
    owed: { eng: 4 },
  },
  {
    name: 'ignores instances blocked by the limit of a child role',
    guarantees: { eng: { cpus: 100_000 } },
    limits: { 'eng/batch': { cpus: 2000 } },
    consumed: { eng: { cpus: 2000 }, 'eng/batch': { cpus: 2000 } },
    waiting: [{ role: 'eng/batch', tasks: 500, resources: { cpus: 1000 } }],
    owed: { eng: 0 },
  },
  {
    name: 'requires capacity in every guaranteed resource, including memory and GPUs',
    guarantees: { ml: { gpus: 8000, mem: 10 * GIB } },
    consumed: { ml: { gpus: 1000, mem: 6 * GIB } },
    waiting: [
      { role: 'ml', tasks: 9, resources: { gpus: 1000, mem: 2 * GIB, cpus: 1000 } },
      { role: 'ml', tasks: 9, resources: { cpus: 1000 } },
    ],
    owed: { ml: 2 },
  },
];

test.each(ROWS)('$name', ({ guarantees, limits = {}, consumed = {}, waiting, owed }) => {
  const roles = [...new Set([...Object.keys(guarantees), ...Object.keys(limits)])].map((path) => ({
    path: rolePath(path),
    weightMilli: 1000,
    guarantees: guarantees[path] ?? {},
    limits: limits[path] ?? {},
  }));
  const consumption = { roles, consumed: new Map(Object.entries(consumed)) };
  const found = decideOwedTasks(
    consumption,
    waiting.map((entry) => ({ ...entry, role: rolePath(entry.role) })),
  );
  expect(Object.fromEntries(found)).toEqual(owed);
});
