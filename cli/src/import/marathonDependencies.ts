import { posix } from 'node:path';
import { dependencyOrder } from './dependencyOrder.ts';
import type { Fields } from './fields.ts';
import { Findings } from './types.ts';
import { jobNameOf } from './values.ts';

/** An app or a group, with its absolute id. */
export interface Member {
  readonly path: string;
  readonly fields: Fields;
}

export interface App extends Member {
  /** The groups that contain the app in its file, the outermost first. */
  readonly groups: readonly Member[];
  readonly findings: Findings;
}

interface Tree {
  readonly apps: ReadonlyMap<string, App>;
  /** The ids of all apps below each group. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
}

/** Maximum length of `spec.after`. */
const MAX_PARENTS = 64;

/** Groups deeper than this cannot be named as dependencies. */
const MAX_LEVELS = 32;

const nameOf = (path: string): string => jobNameOf(path, 'ServiceJob', new Findings());

/**
 * Returns `spec.after` for each app, by its id. A group stands for all apps below it.
 * Source: Marathon, `RootGroup.applicationDependencies`.
 */
export function dependenciesOf(apps: readonly App[]): ReadonlyMap<string, readonly object[]> {
  const tree = treeOf(apps);
  const parents = new Map(apps.map((app) => [app.path, parentsOf(app, tree)]));
  const { cycles } = dependencyOrder(parents);
  // If two apps get one name, only the first is written.
  const owners = new Map(apps.toReversed().map(({ path }) => [nameOf(path), path]));
  const afterOf = ({ path, findings }: App): readonly object[] => {
    if (cycles.has(path))
      findings.problem(`its dependencies form a cycle (${cycles.get(path)}): remove one of them`);
    return (parents.get(path) ?? []).map((parent) => {
      const job = nameOf(parent);
      if ((owners.get(job) ?? parent) !== parent)
        findings.problem(
          `its dependency ${parent} would have the same name as ${owners.get(job)}: rename one of them`,
        );
      findings.note(
        'dependencies delay only the first start, until one instance of each is ready; updates are not ordered',
      );
      return { job, kind: 'ServiceJob' };
    });
  };
  return new Map(apps.map((app) => [app.path, afterOf(app)]));
}

function treeOf(apps: readonly App[]): Tree {
  const groups = new Map<string, string[]>();
  for (const { path } of apps) {
    let group = '/';
    for (const level of path.split('/', MAX_LEVELS + 2).slice(0, -1)) {
      group = posix.join(group, level);
      const members = groups.get(group) ?? [];
      if (members.length <= MAX_PARENTS) members.push(path);
      groups.set(group, members);
    }
  }
  return { apps: new Map(apps.map((app) => [app.path, app])), groups };
}

function parentsOf(app: App, tree: Tree): readonly string[] {
  const { findings } = app;
  const tooMany = (): readonly string[] => {
    findings.problem(
      `it depends on more than ${MAX_PARENTS} apps: name only the apps that it calls`,
    );
    return [];
  };
  if ([app, ...app.groups].some(({ fields }) => fields.list('dependencies').length > MAX_PARENTS))
    return tooMany();
  const own = app.fields.texts('dependencies').map((id) => resolved(id, app, tree));
  const inherited = app.groups.flatMap((group) => groupDependencies(group, tree, findings));
  const parents = new Set([...own, ...inherited].flatMap((id) => tree.groups.get(id) ?? id));
  if (parents.size > MAX_PARENTS) return tooMany();
  return [...parents].filter((id) => {
    const parent = tree.apps.get(id);
    if (parent === undefined)
      findings.note(
        `its dependency ${id} is not in these files, so it waits for a ServiceJob ${nameOf(id)}: if that is a group, import it in the same call; if it is gone, remove it from spec.after`,
      );
    const isStopped = parent?.fields.number('instances') === 0;
    const isIgnored = isStopped || parent?.fields.has('containers') === true;
    if (isIgnored)
      findings.note(
        `its dependency ${id} is left out: it ${isStopped ? 'has no instances' : 'is a pod'}, so Marathon did not wait for it`,
      );
    return !isIgnored;
  });
}

function groupDependencies({ path, fields }: Member, tree: Tree, findings: Findings): string[] {
  return fields.texts('dependencies').flatMap((written) => {
    const id = posix.resolve(path, written);
    if (!tree.apps.has(id)) return id;
    findings.note(
      `the dependency of group ${path} on app ${id} is left out, because Marathon ordered groups only after groups: add it to spec.after if it is needed`,
    );
    return [];
  });
}

/**
 * Resolves the dependency of an app. Marathon's code resolves a relative id against the group with
 * which the app was posted. Its examples resolve it against the app itself, as in `../db`.
 */
function resolved(id: string, { path, groups }: App, tree: Tree): string {
  const bases = [groups.at(-1)?.path ?? '/', path, posix.dirname(path)];
  const ids = bases.map((base) => posix.resolve(base, id));
  return ids.find((known) => tree.apps.has(known) || tree.groups.has(known)) ?? ids[0] ?? id;
}
