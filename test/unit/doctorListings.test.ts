import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { UPGRADE_CHECKS } from '../../cli/src/doctor/checks/upgrade.ts';
import { runChecks } from '../../cli/src/doctor/decideReport.ts';
import type { Metadata } from '../../cli/src/doctor/facts.ts';
import { podFactOf } from '../../cli/src/doctor/podFact.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../common/schema/mezzoKinds.ts';
import { HEALTHY, work } from '../support/doctorFacts.ts';
import * as fc from '../support/fastCheck.ts';

const PATHS = ['a', 'a/b', 'a/b/c', 'a/d', 'm', 'z'];
const NAMES = ['one', 'two', 'three', 'four'];
const KEY = 'mezzo.dev/role';

interface Cluster {
  readonly roles: RoleObject[];
  readonly namespaces: Metadata[];
  /** `recorded` is the role of a task or of a released Pod. */
  readonly work: readonly {
    namespace: string;
    kind: string;
    role: string | undefined;
    recorded: string;
  }[];
}

/** The role that pays for each piece of work in 0.6.0. Source: its docs/concepts/roles-and-quotas.md. */
function chargesIn({ roles, namespaces, work: all }: Cluster): readonly string[] {
  return all.map(({ namespace, kind, role, recorded }) => {
    const { labels, annotations } = namespaces.find(({ name }) => name === namespace) as Metadata;
    const allows = (path: string | undefined) =>
      roles.some(
        ({ spec }) => spec.path === path && (spec.namespaces?.includes(namespace) ?? true),
      );
    const listing = roles.filter(({ spec }) => spec.namespaces?.includes(namespace));
    const named = annotations?.[KEY];
    const given =
      named === '*' || allows(named) ? named : listing.map(({ spec }) => spec.path).sort()[0];
    if (kind === 'job') return role ? `${role} ${allows(role)}` : (given ?? named ?? '*');
    if (kind !== 'counted') return allows(recorded) ? recorded : (given ?? '*');
    if (named === undefined && labels === undefined) return 'nobody';
    return (allows(role) ? role : given) ?? '*';
  });
}

function casesIn({ roles, namespaces, work: all }: Cluster) {
  const pods = all.flatMap(({ namespace, kind, role, recorded }, at) => {
    if (kind === 'job') return [];
    const annotations = {
      ...(role && { [KEY]: role }),
      ...(kind === 'task' && { 'mezzo.dev/role-path': recorded }),
      ...(kind === 'released' && {
        'mezzo.dev/admitted-as': JSON.stringify({ uid: 'uid', role: recorded }),
      }),
    };
    const job = {
      apiVersion: 'mezzo.dev/v1alpha1',
      kind: 'ServiceJob',
      name: 'job',
      controller: true,
    };
    const metadata = {
      name: `pod-${at}`,
      namespace,
      uid: 'uid',
      annotations,
      ownerReferences: kind === 'task' ? [job] : [],
    };
    return (
      podFactOf(
        { metadata, spec: { nodeName: 'node-1', containers: [] } } as unknown as Pod,
        undefined,
      ) ?? []
    );
  });
  const jobs = all.flatMap(({ namespace, kind, role = '*' }) =>
    kind === 'job'
      ? work({ kind: 'ServiceJob', title: 'ServiceJob web', namespace, roles: [role] })
      : [],
  );
  const facts = { ...HEALTHY, roles, namespaces, pods, work: jobs, quotas: [] };
  return runChecks(UPGRADE_CHECKS, { facts, unread: {} }).findings.flatMap(({ cases }) => cases);
}

/** Runs the commands in a shell whose `kubectl` prints its arguments, and applies those to the cluster. */
function applied(before: Cluster, commands: readonly string[]): Cluster {
  if (commands.length === 0) return before;
  const cluster = structuredClone(before);
  const script = [`kubectl() { printf '%s\\t' "$@"; echo; }`, ...commands].join('\n');
  for (const line of execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trim().split('\n')) {
    const [verb, kind, name, flag, ...rest] = line.trim().split('\t');
    if (`${verb} ${kind} ${flag}` === 'annotate namespace --overwrite') {
      const annotations = Object.fromEntries(rest.map((pair) => pair.split('=')));
      Object.assign(cluster.namespaces.find((each) => each.name === name) as Metadata, {
        annotations,
      });
    } else {
      expect([verb, kind, flag, rest[0]]).toEqual(['patch', 'mrole', '--type=merge', '-p']);
      const { spec } = cluster.roles.find(({ metadata }) => metadata.name === name) as RoleObject;
      Object.assign(spec, JSON.parse(rest[1] ?? '').spec);
    }
  }
  return cluster;
}

const roleOf = (path: string, namespaces?: readonly string[]) =>
  // No real name is this hostile.
  ({
    metadata: { name: `it's $(${path}) *` },
    spec: { path, ...(namespaces && { namespaces }) },
  }) as RoleObject;

const namespaceOf = (name: string, role: string | undefined, isManaged = true): Metadata => ({
  name,
  ...(isManaged && { labels: { 'mezzo.dev/admit': 'true' } }),
  ...(role && { annotations: { [KEY]: role } }),
});

const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
const path = fc.constantFrom(...PATHS);
const clusters: fc.Arbitrary<Cluster> = fc.record({
  roles: fc.tuple(
    ...PATHS.map((each) =>
      maybe(maybe(fc.subarray(NAMES, { minLength: 1, maxLength: 2 }))).map((list) =>
        roleOf(each, list),
      ),
    ),
  ),
  namespaces: fc.tuple(
    ...NAMES.map((name) =>
      fc
        .tuple(maybe(fc.constantFrom(...PATHS, '*', 'typo')), fc.boolean())
        .map(([role, isManaged]) => namespaceOf(name, role, isManaged)),
    ),
  ),
  work: fc.array(
    fc.record({
      namespace: fc.constantFrom(...NAMES),
      kind: fc.constantFrom('job', 'task', 'released', 'counted'),
      role: maybe(path),
      recorded: path,
    }),
    { minLength: 3, maxLength: 12 },
  ),
});

test('the commands change no charge, and leave only the findings that had no command', () => {
  const seen = { lists: 0, pins: 0, manual: 0 };
  fc.assert(
    fc.property(clusters, (cluster) => {
      const cases = casesIn(cluster);
      const commands = cases.flatMap(({ command }) => command ?? []);
      const manual = cases.filter(({ command }) => command === undefined).map(({ where }) => where);
      const after = applied(cluster, commands);
      expect(chargesIn(after)).toEqual(chargesIn(cluster));
      expect(chargesIn(applied(cluster, commands.slice(-1)))).toEqual(chargesIn(cluster));
      expect(manual).toEqual(expect.arrayContaining(casesIn(after).map(({ where }) => where)));
      seen.lists += commands.length;
      seen.pins += commands.filter((command) => command.includes('annotate')).length;
      seen.manual += manual.length;
    }),
    { numRuns: 300 },
  );
  expect(Math.min(seen.pins, seen.manual)).toBeGreaterThan(10);
  expect(seen.lists).toBeGreaterThan(2 * seen.manual);
});

const intruding = (namespace: Metadata, ...more: Cluster['work']): Cluster => ({
  roles: [{ ...roleOf('shop'), metadata: { name: 'shop' } }],
  namespaces: [namespaceOf('shop', 'shop'), namespace],
  work: [{ namespace: 'data', kind: 'job', role: 'shop', recorded: '' }, ...more],
});

test('names the role, the namespace and its work, and pins that namespace first', () => {
  expect(casesIn(intruding(namespaceOf('data', undefined)))).toEqual([
    {
      where: 'role shop',
      detail: 'used from data (ServiceJob web)',
      command: `kubectl annotate namespace data --overwrite 'mezzo.dev/role=*' && kubectl patch mrole shop --type=merge -p '{"spec":{"namespaces":["data","shop"]}}'`,
    },
  ]);
});

test('gives no command where the pin would make Pods count that nobody pays for', () => {
  const pod = { namespace: 'data', kind: 'counted', role: undefined, recorded: '' };
  expect(casesIn(intruding(namespaceOf('data', undefined, false), pod))).toEqual([
    { where: 'role shop', detail: expect.stringContaining('first set its mezzo.dev/role to `*`') },
  ]);
});

test('after the upgrade, offers no role to a namespace whose work the operator has refused', () => {
  const upgraded = (cluster: Cluster): Cluster => ({
    ...cluster,
    roles: cluster.roles.map((role) => ({ ...role, status: { guarded: true } })),
  });
  const data = namespaceOf('data', undefined);
  expect(casesIn(upgraded(intruding(data)))).toEqual([]);
  const running = { namespace: 'data', kind: 'task', role: undefined, recorded: 'shop' };
  expect(casesIn(upgraded(intruding(data, running)))).toMatchObject([{ where: 'role shop' }]);
});
