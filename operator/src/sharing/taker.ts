import { amountOf, devicesIn, isEmpty, type Resources } from '../../../common/model/resources.ts';
import { isWithin, parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Sharing } from '../../../common/model/sharing.ts';
import { sharingAt } from '../allocator/sharingAt.ts';
import { guaranteedRoles } from '../allocator/unmetGuarantees.ts';
import { COVERS, type Cover, ownPath } from './decideEntitlements.ts';
import type { ShareBook } from './shareBook.ts';
import {
  type Bound,
  boundAfter,
  countCovered,
  type TaskClass,
  usesDevices,
  usesUnnamedDevice,
} from './taskClasses.ts';

export type ReclaimRule = 'ReclaimGuarantee' | 'ReclaimFairShare';

/** What a waiting instance is owed by the roles that branch off its own at one level. */
export interface Level {
  /** The lowest role above both sides, which decides. Undefined for the top level. */
  readonly parent: string | undefined;
  /** The child of `parent` that contains the instance. */
  readonly branch: string;
  readonly sharing: Sharing;
  /** True if the instance stays within a guarantee of a role below `parent`. */
  readonly isGuaranteed: boolean;
  /** True if its role and `branch` stay within their entitlements. */
  readonly isEntitled: boolean;
  /** True if they stay within their base shares too. */
  readonly isBase: boolean;
  /**
   * True if the instance is within its role's base share only as that was before the cut for a
   * higher priority (`Entitlements.hasCutBase`).
   */
  readonly isBeyondCut: boolean;
}

/**
 * The rules of reclaim for one waiting instance, or for the missing members of a gang. Its own
 * standing is fixed at construction; that of victims follows the book.
 * Guarantees: a victim ranks strictly below the taker, in the order of ADR 21.
 */
export class Taker {
  /** The levels from the instance's role up to the top. */
  readonly levels: readonly Level[];
  readonly #book: ShareBook;
  /** The bounds within which tasks of the same role are safe from the instance's priority. */
  readonly #respected: readonly Cover[];

  constructor(book: ShareBook, taskClass: TaskClass) {
    this.#book = book;
    this.levels = this.#readLevels(taskClass);
    const policies = new Set(this.levels.map(({ sharing }) => sharing.reclaim));
    const inForce: readonly Cover[] = policies.has('FairShare')
      ? COVERS
      : policies.has('Guarantee')
        ? ['guaranteed']
        : [];
    const own = inForce.findIndex((cover) => book.wouldCover(taskClass, cover));
    this.#respected = own < 0 ? inForce : inForce.slice(0, own);
  }

  /** Returns the level at which another role's path parts from that of the instance. */
  levelTo(role: string): Level {
    return this.levels.find(
      ({ parent }) => parent === undefined || isWithin(role, parent),
    ) as Level;
  }

  /** Whether a higher priority lets the instance preempt a task of this class in its own role. */
  outranks(victim: TaskClass): boolean {
    return this.#respected.every((cover) => this.#book.exceeds(victim, cover));
  }

  /**
   * Returns the rule by which the instance may reclaim a task of another role under `policy`.
   * Does not: consider how long either side has waited or run.
   */
  ruleFor(
    victim: TaskClass,
    policy = this.levelTo(victim.role).sharing.reclaim,
  ): ReclaimRule | undefined {
    const { isGuaranteed, isEntitled } = this.levelTo(victim.role);
    if (policy === 'Never' || victim.tier !== 'preemptible') return undefined;
    if (isGuaranteed) return this.#isBeyond(victim, 'guaranteed') ? 'ReclaimGuarantee' : undefined;
    if (!isEntitled || policy !== 'FairShare') return undefined;
    // Free room that is too scattered to use counts in entitlements, so it can hide all borrowing.
    const isDue = this.isBorrowed(victim) || this.#mayTakeForBaseShare(victim);
    return isDue && this.#isBeyond(victim, 'guaranteed') ? 'ReclaimFairShare' : undefined;
  }

  /** Whether a task of another role is beyond the entitlements of that role and of its branch. */
  isBorrowed(victim: TaskClass): boolean {
    return this.#isBeyond(victim, 'entitled');
  }

  #mayTakeForBaseShare(victim: TaskClass): boolean {
    const { isBase, isBeyondCut } = this.levelTo(victim.role);
    if (!isBase || !this.#isBeyond(victim, 'base')) return false;
    const { hasCutBase, ofBranch } = this.#book.entitlements;
    if (!hasCutBase(victim.role)) return true;
    // Two roles with a cut would take turns: the low priority of each would reclaim the high one of
    // the other, and then be preempted in its own role.
    if (isBeyondCut) return false;
    // A cut opens tasks to the higher priorities of their role, and not to other roles.
    const path = ownPath(victim.role);
    return this.#isAbove(victim, path, ofBranch.base.get(path) ?? {});
  }

  #isBeyond(victim: TaskClass, cover: Cover): boolean {
    const known = this.#book.excessesOf(victim, this.levelTo(victim.role).parent);
    return (known[cover] ??=
      cover === 'guaranteed'
        ? this.#isBeyondGuarantees(victim)
        : this.#isBeyondShare(victim, cover));
  }

  #isBeyondShare(victim: TaskClass, cover: Cover): boolean {
    const branch = this.pathsTo(victim.role).at(-1) as string;
    const bound = this.#book.entitlements.ofBranch[cover].get(branch) ?? {};
    return this.#isAbove(victim, branch, bound) && this.#book.exceeds(victim, cover);
  }

  /** Returns the branches that contain another role and not the instance, from the lowest up. */
  pathsTo(role: string): readonly string[] {
    const { parent } = this.levelTo(role);
    const paths = pathAndAncestors(ownPath(role));
    return parent === undefined ? paths : paths.slice(0, paths.indexOf(parent));
  }

  #isBeyondGuarantees(victim: TaskClass): boolean {
    return (
      this.#book.exceeds(victim, 'guaranteed') &&
      this.pathsTo(victim.role).every((path) => {
        const guarantees = this.#guaranteesOf(path);
        return isEmpty(guarantees) || this.#isAbove(victim, path, guarantees);
      })
    );
  }

  /** Whether a branch exceeds a bound in a resource of the task, or the bound cannot cover it. */
  #isAbove(victim: TaskClass, path: string, bound: Bound): boolean {
    // The members of a gang go together, so those that are gone already still count.
    const gone = Math.max(0, victim.minCount - this.#book.countOf(victim));
    const held = this.#book.heldBy(path);
    const named = Object.keys(victim.resources).filter((name) => name in bound);
    const isExceeded = (name: string): boolean =>
      amountOf(held, name) + gone * amountOf(victim.resources, name) > amountOf(bound, name);
    return (
      named.length === 0 || named.some(isExceeded) || usesUnnamedDevice(victim.resources, bound)
    );
  }

  #guaranteesOf(path: string): Resources {
    return guaranteedRoles(this.#book.roles).specs.get(path)?.guarantees ?? {};
  }

  #readLevels(taskClass: TaskClass): readonly Level[] {
    const { role, minCount } = taskClass;
    // A role's work without devices must not keep it from its devices, so only these are counted.
    const resources = usesDevices(taskClass) ? devicesIn(taskClass.resources) : taskClass.resources;
    const book = this.#book;
    const { ofTasks, ofBranch, hasCutBase } = book.entitlements;
    const count = Math.max(1, minCount - book.countOf(taskClass));
    const staysWithin = (path: string, bound: Bound = {}): boolean =>
      countCovered(resources, boundAfter(bound, book.heldBy(path))) >= count;
    const [isGuaranteed = false, isBase = false, isEntitled = false] = COVERS.map(
      (cover) =>
        staysWithin(ownPath(role), ofTasks[cover].get(ownPath(role))) &&
        (!usesDevices(taskClass) || book.wouldCover(taskClass, cover)),
    );
    const isBeyondCut =
      !isBase && hasCutBase(role) && staysWithin(ownPath(role), ofBranch.base.get(ownPath(role)));
    let hasGuarantee = false;
    return pathAndAncestors(ownPath(role)).map((branch) => {
      const parent = parentPath(branch);
      hasGuarantee ||= staysWithin(branch, this.#guaranteesOf(branch));
      return {
        parent,
        branch,
        sharing: sharingAt(book.roles, parent),
        isGuaranteed: isGuaranteed && hasGuarantee,
        isEntitled: isEntitled && staysWithin(branch, ofBranch.entitled.get(branch)),
        isBase: (isBase || isBeyondCut) && staysWithin(branch, ofBranch.base.get(branch)),
        isBeyondCut,
      };
    });
  }
}
