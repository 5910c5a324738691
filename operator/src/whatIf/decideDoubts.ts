import { isWithin } from '../../../common/model/rolePaths.ts';
import { ruleFor } from '../sharing/rank.ts';
import { headOf } from './lines.ts';
import { plansOf, type Rehearsal, type Setting } from './rehearsal.ts';
import type { Line, Subject } from './types.ts';

export interface DoubtFacts extends Setting {
  readonly rehearsal: Rehearsal;
  readonly subjects: readonly Subject[];
  /** Undefined if there was no time to play other orders of arrival. */
  readonly racing: ReadonlySet<Line> | undefined;
  /** The lines that stay short of room, but would fit into what the victims leave. */
  readonly hopeful: ReadonlySet<Line>;
  /** The roles of the tasks that wait in the cluster now. */
  readonly waitingRoles: readonly string[];
}

interface Case extends DoubtFacts {
  readonly subject: Subject;
  readonly own: readonly Line[];
  /** The lines of the other workloads that start when the manifest is applied. */
  readonly rivals: readonly Line[];
  readonly isServed: boolean;
  readonly isShort: boolean;
}

const MAX_NAMES = 3;

function listed(names: readonly string[]): string {
  const all = [...new Set(names)];
  const rest = all.length > MAX_NAMES ? ` and ${all.length - MAX_NAMES} more` : '';
  return all.slice(0, MAX_NAMES).join(', ') + rest;
}

const namesOf = (lines: readonly Line[]): string[] => lines.map(({ subjects }) => subjects[0].name);

/** Each row returns the names that its sentence is about, or none if it does not apply. */
const DOUBTS: readonly (readonly [
  about: (facts: Case) => readonly string[],
  sentence: (names: string) => string,
])[] = [
  [
    ({ own, rivals, racing }) => {
      if (racing === undefined || !own.some((line) => racing.has(line))) return [];
      const involved = rivals.filter((line) => racing.has(line));
      return namesOf(involved.length > 0 ? involved : rivals);
    },
    (names) => `it competes with ${names}, and the order in which they reach Mezzo decides`,
  ],
  [
    ({ racing, rivals }) => (racing === undefined ? namesOf(rivals) : []),
    (names) => `there was no time to check whether it races with ${names}`,
  ],
  [
    (facts) => namesOf(facts.rivals.filter((line) => sharesFreedRoom(facts, line))),
    (names) => `it competes with the replacements of the tasks that ${names} would stop`,
  ],
  [
    ({ subject, cluster }) =>
      cluster.omissions
        .filter(({ namespace = subject.namespace }) => namespace === subject.namespace)
        .map(({ text }) => text),
    (names) => `the answer does not take into account ${names}`,
  ],
  [
    (facts) => (facts.isServed ? othersOf(facts, isCut(facts)) : []),
    (names) => `not all instances of ${names} were evaluated, and they may take its capacity`,
  ],
  [
    (facts) => (facts.isShort ? othersOf(facts, ({ shrinks }) => shrinks) : []),
    (names) => `it may get the capacity that ${names} would give up`,
  ],
  [
    ({ subject, subjects }) =>
      subject.claims.filter((claim) =>
        subjects.some(
          (other) =>
            other !== subject &&
            other.known.asked > 0 &&
            other.namespace === subject.namespace &&
            other.claims.includes(claim),
        ),
      ),
    (names) => `another workload mounts claim ${names} too, which may tie both to one node`,
  ],
  [
    ({ isServed, cluster, waitingRoles }) =>
      cluster.changedRoles.filter(
        (path) => isServed && waitingRoles.some((role) => isWithin(role, path)),
      ),
    (names) => `the manifest changes role ${names}, whose waiting tasks may then start first`,
  ],
];

const othersOf = ({ subject, subjects }: Case, matches: (other: Subject) => boolean): string[] =>
  subjects.filter((other) => other !== subject && matches(other)).map(({ name }) => name);

/** Matches a workload that may start more tasks than were evaluated. */
const isCut =
  ({ lines, rehearsal }: Case) =>
  (other: Subject): boolean => {
    const { running, wanted, asked, unjudged, why } = other.known;
    if (other.isDeferred || why !== undefined) return false;
    if (running + asked === 0) return unjudged !== undefined;
    if (wanted === asked) return false;
    const own = lines.filter(({ subjects }) => subjects.includes(other));
    return own.every((line) => rehearsal.servedOf(line) === line.tasks.length);
  };

/** The controller of a victim replaces it. That task may take room that the victims leave, or evict. */
function sharesFreedRoom({ own, rehearsal, hopeful }: Case, rival: Line): boolean {
  const victims = rehearsal.victimsOf(rival);
  if (victims.length === 0) return false;
  return own.some((line) => {
    const outcome = rehearsal.outcomeOf(line);
    const plans = plansOf(outcome);
    const usesLeftovers = plans.length > 0 && plans.every((plan) => plan.victims.length === 0);
    const isExposed = victims.some((victim) => ruleFor(victim, headOf(line)) !== undefined);
    return hopeful.has(line) || (rehearsal.servedOf(line) > 0 && (usesLeftovers || isExposed));
  });
}

/** Returns why a workload may fare otherwise than the rehearsal says, if there is a reason. */
export function decideDoubts(facts: DoubtFacts, subject: Subject): string | undefined {
  const { lines, rehearsal } = facts;
  if (subject.known.asked === 0) return undefined;
  const own = lines.filter(({ subjects }) => subjects.includes(subject));
  const known: Case = {
    ...facts,
    subject,
    own,
    rivals: lines.filter((line) => !own.includes(line) && !line.subjects[0].isDeferred),
    isServed: own.some((line) => rehearsal.servedOf(line) > 0),
    isShort: own.some((line) => rehearsal.outcomeOf(line).batches.some(({ next }) => next)),
  };
  const sentences = DOUBTS.flatMap(([about, sentence]) => {
    const names = about(known);
    return names.length === 0 ? [] : sentence(listed(names));
  });
  return sentences.length === 0 ? undefined : sentences.join('; ');
}
