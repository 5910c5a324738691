import {
  add,
  max,
  type Resources,
  resources,
  subtract,
  times,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { COVERS, type Cover, type Entitlements, ownPath, topOf } from './decideEntitlements.ts';
import { type CountedClass, counted, type Filling, fill, type TaskClass } from './taskClasses.ts';

/** Whether a class is beyond each bound, for the takers whose paths part from its own at `parent`. */
type Excesses = { readonly parent: string | undefined } & { [cover in Cover]?: boolean };

/** Compares the tasks of each role with its entitlement, while tasks are removed and placed. */
export class ShareBook {
  readonly roles: readonly RoleSpec[];
  readonly entitlements: Entitlements;
  readonly #unread: Map<string, readonly CountedClass[]>;
  readonly #classes = new Map<string, Map<string, CountedClass>>();
  readonly #held = new Map<string, Resources>();
  readonly #fillings = new Map<string, { [cover in Cover]?: Filling }>();
  readonly #excesses = new Map<TaskClass, Excesses[]>();
  /** The keys of `#excesses`, by top-level role. */
  readonly #judgedUnder = new Map<string, TaskClass[]>();

  /** `running` has the tasks that are not being stopped. */
  constructor(
    roles: readonly RoleSpec[],
    entitlements: Entitlements,
    running: readonly CountedClass[],
  ) {
    this.roles = roles;
    this.entitlements = entitlements;
    this.#unread = Map.groupBy(running, ({ role }) => topOf(role));
  }

  /** Enters the running tasks of the top-level role that contains a path, on first use. */
  #read(path: string): void {
    const running = this.#unread.size === 0 ? undefined : this.#unread.get(topOf(path));
    if (running === undefined) return;
    this.#unread.delete(topOf(path));
    for (const taskClass of running) this.change(taskClass, taskClass.count);
  }

  /** Adds tasks of a class, or removes them if `by` is negative. */
  change(taskClass: TaskClass, by: number): void {
    const { role, key } = taskClass;
    this.#read(role);
    const classes = this.#classes.get(role) ?? new Map<string, CountedClass>();
    const size = max(taskClass.resources, classes.get(key)?.resources ?? {});
    classes.set(key, counted(taskClass, (classes.get(key)?.count ?? 0) + by, size));
    this.#classes.set(role, classes);
    this.#fillings.delete(role);
    for (const judged of this.#judgedUnder.get(topOf(role))?.splice(0) ?? [])
      this.#excesses.delete(judged);
    const amounts = times(taskClass.resources, Math.abs(by));
    for (const path of pathAndAncestors(ownPath(role)))
      this.#held.set(path, (by > 0 ? add : subtract)(this.#held.get(path) ?? {}, amounts));
  }

  /** Returns the cache that all takers share, until a task under the same top-level role changes. */
  excessesOf(victim: TaskClass, parent: string | undefined): Excesses {
    let all = this.#excesses.get(victim);
    if (all === undefined) {
      const top = topOf(victim.role);
      this.#read(top);
      this.#excesses.set(victim, (all = []));
      if (this.#judgedUnder.get(top)?.push(victim) === undefined)
        this.#judgedUnder.set(top, [victim]);
    }
    let excesses = all.find((known) => known.parent === parent);
    if (excesses === undefined) all.push((excesses = { parent }));
    return excesses;
  }

  countOf({ role, key }: TaskClass): number {
    this.#read(role);
    return this.#classes.get(role)?.get(key)?.count ?? 0;
  }

  *classes(): Generator<CountedClass> {
    for (const top of this.#unread.keys()) this.#read(top);
    for (const ofRole of this.#classes.values())
      for (const taskClass of ofRole.values()) if (taskClass.count > 0) yield taskClass;
  }

  /** Returns the resources of the tasks of a role and its sub-roles, or of an `ownPath`. */
  heldBy(path: string): Resources {
    this.#read(path);
    return this.#held.get(path) ?? {};
  }

  entitlementOf(path: string): Resources {
    return resources(this.entitlements.ofBranch.entitled.get(path) ?? {});
  }

  /** Returns what a role and its sub-roles hold beyond their entitlement. */
  borrowedBy(path: string): Resources {
    return subtract(this.heldBy(path), this.entitlementOf(path));
  }

  /** Whether the class has more tasks than the bound of its role covers. */
  exceeds(taskClass: TaskClass, cover: Cover): boolean {
    return this.countOf(taskClass) > (this.covered(taskClass.role, cover).get(taskClass.key) ?? 0);
  }

  /** Returns the tasks of a role that are within a bound, or within one inside it. */
  covered(role: string, cover: Cover): Filling {
    this.#read(role);
    const fillings = this.#fillings.get(role) ?? {};
    this.#fillings.set(role, fillings);
    const inner = COVERS[COVERS.indexOf(cover) - 1];
    return (fillings[cover] ??= fill(
      this.entitlements.ofTasks[cover].get(ownPath(role)) ?? {},
      this.#classes.get(role)?.values() ?? [],
      inner && this.covered(role, inner),
    ));
  }

  /** Whether the bound would cover one more task of the class, before tasks that rank lower. */
  wouldCover(taskClass: TaskClass, cover: Cover): boolean {
    this.change(taskClass, 1);
    const isCovered = !this.exceeds(taskClass, cover);
    this.change(taskClass, -1);
    return isCovered;
  }
}
