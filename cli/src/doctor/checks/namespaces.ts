// These checks find a namespace that lacks a role, names an unknown role, has a misspelt setting,
// or runs a database that can be evicted.

import { groupBy } from '../../../../common/model/groupBy.ts';
import {
  NAMESPACE_ADMIT,
  NAMESPACE_PROTECT_STATEFUL,
  NAMESPACE_ROLE,
  NAMESPACE_TIER,
} from '../../../../common/model/guest.ts';
import { resembles } from '../../../../common/model/nearestNames.ts';
import { roleLabel } from '../../../../common/model/rolePaths.ts';
import { findRole } from '../../../../common/schema/givenRoles.ts';
import { hasSystemName } from '../../inventory/systemNames.ts';
import { type Case, type Check, check, countPods, shellWord } from '../check.ts';
import type { Facts, Metadata } from '../facts.ts';
import { PROTECT_DATABASES, protectionOf } from '../podFact.ts';
import {
  createPodsIn,
  isAdmitted,
  isSystemNamespace,
  operatorMay,
  rolesByPath,
  type Tenant,
  tenantsOf,
} from '../tenants.ts';
import { unheededCheck } from './unheeded.ts';

const SWITCHES: readonly string[] = [NAMESPACE_ADMIT, NAMESPACE_PROTECT_STATEFUL];

/** Returns why Mezzo ignores a label or annotation of a Namespace that seems meant for it. */
function whyIgnored(
  kind: 'label' | 'annotation',
  [key, value]: readonly [string, string],
): string | undefined {
  const withDomain = key
    .toLowerCase()
    .replace(/^mezzo[^/]*\//, 'mezzo.dev/')
    .replace(/admi(tted|ssion)$/, 'admit');
  const meant = [NAMESPACE_ROLE, NAMESPACE_TIER, ...SWITCHES].find((known) =>
    resembles(withDomain, known),
  );
  if (meant !== undefined && meant !== key)
    return `the ${kind} ${key} is no setting, but ${meant} is`;
  if (key === NAMESPACE_TIER && value.trim() !== 'preemptible')
    return `${key} is "${value}", but a namespace can name only "preemptible"; set other tiers on its Pods`;
  if (!SWITCHES.includes(key)) return undefined;
  if (kind === 'annotation') return `${key} is an annotation, but must be a label`;
  return value === 'true' || value === 'false'
    ? undefined
    : `${key} is "${value}", but only "true" turns it on`;
}

const ignoredSettings = ({ name, labels = {}, annotations = {} }: Metadata): readonly Case[] =>
  [
    ...Object.entries(labels).map((entry) => whyIgnored('label', entry)),
    ...Object.entries(annotations).map((entry) =>
      entry[0] in labels ? undefined : whyIgnored('annotation', entry),
    ),
  ].flatMap((detail) => (detail === undefined ? [] : { where: name, detail }));

function wrongRole({ name, named, given }: Tenant, roles: Facts['roles']): readonly Case[] {
  if (named === undefined || named === '*') return [];
  const path = findRole(rolesByPath(roles), named);
  if (path !== undefined)
    return given.includes(path)
      ? []
      : [{ where: name, detail: `spec.namespaces of role ${path} does not list it` }];
  // The Role is deleted, but its Quota keeps the role for the namespace. `NotInEffect` reports that.
  if (given.some((kept) => kept === named || roleLabel(kept) === named)) return [];
  const usable = roles.flatMap(({ spec }) => (spec.namespaces === undefined ? spec.path : []));
  const [meant, other] = [...given, ...usable].filter((known) => resembles(named, known));
  const setting =
    meant !== undefined && other === undefined
      ? shellWord(`${NAMESPACE_ROLE}=${meant}`)
      : undefined;
  const command = setting && `kubectl annotate namespace ${name} --overwrite ${setting}`;
  return [{ where: name, detail: `no Role has the path ${named}`, command }];
}

export const NAMESPACE_CHECKS: readonly Check[] = [
  check({
    name: 'EvictableDatabase',
    severity: 'serious',
    problem:
      'Pods that look like databases can be evicted for other workloads, although their own settings do not ask for that.',
    remedy: PROTECT_DATABASES,
    needs: ['namespaces', 'pods'],
    find({ pods }) {
      const exposed = pods.filter(
        ({ stateSign, isPreemptible, namesLowerTier }) =>
          stateSign && isPreemptible && !namesLowerTier,
      );
      return Array.from(groupBy(exposed, ({ title }) => title).values(), protectionOf);
    },
  }),
  check({
    name: 'UnknownRole',
    severity: 'serious',
    problem:
      'Namespaces set a role that they cannot use. If they are managed, their new Pods stay gated.',
    remedy: 'Correct `mezzo.dev/role` of the namespace, or create or correct the Role.',
    needs: ['namespaces', 'roles'],
    find: (facts) => tenantsOf(facts).flatMap((tenant) => wrongRole(tenant, facts.roles)),
  }),
  check({
    name: 'MisspeltSetting',
    severity: 'serious',
    problem: 'Mezzo ignores labels or annotations of namespaces that seem meant for it.',
    remedy:
      'Correct or remove them. Before you correct `mezzo.dev/admit`, run `mezzo doctor --admit NAMESPACE`.',
    needs: ['namespaces'],
    find: ({ namespaces }) => namespaces.flatMap(ignoredSettings),
  }),
  check({
    name: 'OutOfReach',
    severity: 'serious',
    problem:
      'Namespaces are managed or have Mezzo jobs, but the operator may not manage Pods there.',
    remedy:
      "Add them to `operator.watchNamespaces`, and upgrade the release. Mezzo's own namespace and `kube-*` cannot be used.",
    needs: ['namespaces', 'grants', 'work'],
    find(facts) {
      const may = operatorMay(facts);
      const withJobs = new Set(
        facts.work.flatMap(({ kind, namespace }) => (kind.endsWith('Job') ? namespace : [])),
      );
      return facts.namespaces
        .filter((metadata) => isAdmitted(metadata) || withJobs.has(metadata.name))
        .filter(({ name }) => isSystemNamespace(name, facts.release) || !may(createPodsIn(name)))
        .map(({ name }) => ({ where: name }));
    },
  }),
  unheededCheck('otherSetting', {
    name: 'SettingIgnored',
    problem: 'Workloads have `mezzo.dev` labels or annotations that have no effect.',
  }),
  check({
    name: 'NamespaceWithoutRole',
    severity: 'warning',
    problem: 'Namespaces run Pods and were given no role, so they can grow without a limit.',
    remedy:
      "Run `kubectl annotate namespace NAME mezzo.dev/role=ROLE`. For a namespace that needs no limit, set the role `'*'`.",
    needs: ['namespaces', 'roles', 'pods', 'grants'],
    find(facts) {
      const may = operatorMay(facts);
      const podsIn = groupBy(
        facts.pods.filter(
          ({ node, role = '*', isSystem, namespace }) =>
            node && ['*', 'default'].includes(role) && !isSystem && !hasSystemName(namespace),
        ),
        ({ namespace }) => namespace,
      );
      return tenantsOf(facts).flatMap(({ name, named, given }) => {
        const pods = named === undefined && given.length === 0 ? podsIn.get(name) : undefined;
        return pods && may(createPodsIn(name)) ? { where: name, detail: countPods(pods) } : [];
      });
    },
  }),
  check({
    name: 'DefaultRoleClosed',
    severity: 'warning',
    problem:
      'Jobs still keep capacity in the default role `*`, from before their namespace got a role. The limits of that role do not apply to them.',
    remedy:
      'Check that the role has the quota and the tier for the job. Then delete the job with `--cascade=orphan` and create it again.',
    needs: ['statuses', 'work'],
    find: ({ work }) =>
      work.flatMap(({ title, allowedTasks: length }) =>
        length ? { where: title, detail: `at most ${countPods({ length })}` } : [],
      ),
  }),
  check({
    name: 'UnknownNamespace',
    severity: 'warning',
    problem:
      'Roles list namespaces that do not exist. Whoever creates such a namespace may use the role.',
    remedy: 'Correct `spec.namespaces` of the Role, or create the namespace.',
    needs: ['namespaces', 'roles'],
    find({ namespaces, roles }) {
      const known = new Set(namespaces.map(({ name }) => name));
      return roles.flatMap(({ spec }) =>
        (spec.namespaces ?? []).flatMap((name) =>
          known.has(name) || name.endsWith('*')
            ? []
            : { where: name, detail: `listed by role ${spec.path}` },
        ),
      );
    },
  }),
];
