import { PODS } from '../../../common/schema/kubeKinds.ts';
import { QUOTAS, RESERVATIONS } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { asJobCommit } from '../frameworkJobs.ts';
import { Facts, type Lag, type PodChange } from '../model/facts/facts.ts';
import { isOperator } from '../model/facts/podRecord.ts';
import { Quotas } from '../model/facts/quotas.ts';
import { Reservations } from '../model/facts/reservations.ts';
import type { Finding } from '../model/finding.ts';
import type { Oracle } from '../oracles.ts';
import { capacity } from './capacity.ts';
import type { Books, Check, Fault } from './check.ts';
import { gangs } from './gangs.ts';
import { instances } from './instances.ts';
import { limits } from './limits.ts';
import { moves } from './moves.ts';
import { order } from './order.ts';
import { pools } from './pools.ts';
import { successors } from './successors.ts';
import { victims } from './victims.ts';

const CHECKS = {
  capacity,
  quota: limits,
  instance: instances,
  successor: successors,
  victim: victims,
  gangs,
  pools,
  moves,
  order,
} as const satisfies { readonly [Name in Oracle]?: (books: Books) => Check };

export interface Safety {
  readonly books: Books;
  /** Whether a check waits for a deadline. A scenario is not at rest until none does. */
  readonly isWaiting: () => boolean;
}

/**
 * Runs all safety checks after every write. Operators are the writers whose names begin with
 * `operator`.
 * Assumes: the server is empty and has no listener that writes, so that commits arrive in order.
 */
export function watchSafety(
  api: FakeApiServer,
  report: (finding: Finding) => void,
  lag: Lag = {},
): Safety {
  const facts = new Facts(api, lag);
  const reservations = new Reservations(facts);
  const quotas = new Quotas(facts, reservations);
  const books = { facts, quotas, reservations };
  const checks = Object.entries(CHECKS).map(
    ([oracle, create]) => [oracle as Oracle, create(books)] as const,
  );
  const judge = (ask: (check: Check) => Iterable<Fault> | undefined): void => {
    for (const [oracle, check] of checks)
      for (const fault of ask(check) ?? []) report({ oracle, ...fault });
  };
  const review = (): void => {
    reservations.review();
    quotas.review();
  };
  api.onCommit((written) => {
    const commit = asJobCommit(written);
    const { ref, by } = commit;
    if (isOperator(by)) {
      // Deadlines are judged first, because a write that comes too late does not meet them.
      const isSameLeader = facts.leader === undefined || facts.leader.name === by;
      if (isSameLeader) for (const settings of [reservations, quotas]) settings.settle();
      facts.noteWriter(by);
      judge(({ overdue }) => overdue?.());
    }
    if (ref.plural === PODS.plural) {
      const change = facts.notePod(commit);
      judge(({ onPod }) => onPod(change));
      if (changesUse(change)) review();
      return;
    }
    facts.noteReport(commit);
    facts.gangOwners.note(commit);
    facts.moves.note(commit, facts.nowMs);
    const edit = facts.noteEdit(commit);
    if (edit === undefined) return ref.plural === RESERVATIONS.plural ? review() : undefined;
    if (ref.plural === QUOTAS.plural) quotas.note(edit);
    if (ref.plural === RESERVATIONS.plural) reservations.note(edit);
    review();
  });
  return { books, isWaiting: () => checks.some(([, { isWaiting }]) => isWaiting?.() === true) };
}

const changesUse = ({ before, after }: PodChange): boolean =>
  before?.node !== after.node || before.endedMs !== after.endedMs;
