import { expect, test } from '@jest/globals';
import type { AccessScope } from '../../../../common/ports/access.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import { allRows, decideUpdates, type TableUpdate } from './decideUpdates.ts';
import { FeedHistory } from './feedChanges.ts';
import { FeedTables } from './feedTables.ts';

/** The history is deliberately short, so that readers sometimes have to start over. */
const CHANGES_KEPT = 5;
const ROWS = 6;
const NAMESPACES = ['a', 'b'] as const;

const anyStep = fc.oneof(
  fc.record({ kind: fc.constant('set'), row: fc.nat(ROWS - 1), value: fc.nat(2) }),
  fc.record({ kind: fc.constant('delete'), row: fc.nat(ROWS - 1), value: fc.constant(0) }),
  fc.record({ kind: fc.constant('publish'), row: fc.constant(0), value: fc.constant(0) }),
  fc.record({ kind: fc.constant('read'), row: fc.nat(2), value: fc.constant(0) }),
  fc.record({ kind: fc.constant('reset'), row: fc.nat(2), value: fc.constant(0) }),
);

/**
 * Reader 1 reads the full state while a row is briefly in that reader's namespace. No other reader
 * sees this state.
 */
const SEEN_FOR_A_MOMENT = [
  { kind: 'set', row: 0, value: 0 },
  { kind: 'publish', row: 0, value: 0 },
  { kind: 'set', row: 0, value: 1 },
  { kind: 'reset', row: 1, value: 0 },
  { kind: 'set', row: 0, value: 0 },
];

class Feed {
  readonly tables = new FeedTables();
  readonly history = new FeedHistory(CHANGES_KEPT);

  /** Where each row has been, as `row namespace`. */
  readonly places = new Set<string>();

  /** A deleted row may reappear in another namespace, where different readers can see it. */
  set(row: number, since: number): void {
    const offer = `${row}`;
    const namespace = NAMESPACES[since % 2] ?? 'a';
    this.places.add(`${offer} ${namespace}`);
    this.tables.set('offers', offer, {
      row: {
        offer,
        framework: namespace,
        role: 'r',
        agent: 'n',
        resources: {},
        revocable: {},
        since,
      },
      access: { ref: PODS, namespace },
    });
  }

  publish(): void {
    const changes = this.tables.takeChanges();
    if (changes.size > 0) this.history.add(changes);
  }
}

class Reader {
  readonly #feed: Feed;
  readonly #namespaces: readonly string[];
  #revision = -1;
  rows = new Map<string, string>();

  constructor(feed: Feed, namespaces: readonly string[]) {
    this.#feed = feed;
    this.#namespaces = namespaces;
  }

  readonly sees = ({ namespace = '' }: AccessScope): boolean =>
    this.#namespaces.includes(namespace);

  read(): void {
    const { tables, history } = this.#feed;
    const changes = history.since(this.#revision);
    if (changes === undefined) {
      this.reset();
      return;
    }
    for (const update of decideUpdates(tables, changes, this.sees)) this.#apply(update);
    this.#revision = history.revision;
  }

  /** Reads the full state, including changes that are not published yet. */
  reset(): void {
    this.rows = new Map();
    for (const update of allRows(this.#feed.tables, this.sees)) this.#apply(update);
    this.#revision = this.#feed.history.revision;
  }

  #apply({ rows, gone }: TableUpdate): void {
    for (const text of rows) {
      const [key, namespace] = JSON.parse(text) as [string, string];
      expect(this.#namespaces).toContain(namespace);
      this.rows.set(key, text);
    }
    for (const key of gone) {
      const couldSee = this.#namespaces.some((seenNamespace) =>
        this.#feed.places.has(`${key} ${seenNamespace}`),
      );
      expect(couldSee).toBe(true);
      this.rows.delete(key);
    }
  }
}

test('a reader that applies incremental changes ends up with the same rows as a full read, and none from other namespaces', () => {
  fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 40 }), (steps) => {
      const feed = new Feed();
      const readers = [['a'], ['b'], ['a', 'b']].map((seen) => new Reader(feed, seen));
      for (const { kind, row, value } of steps)
        if (kind === 'set') feed.set(row, value);
        else if (kind === 'delete') feed.tables.delete('offers', `${row}`);
        else if (kind === 'publish') feed.publish();
        else if (kind === 'read') readers[row]?.read();
        else readers[row]?.reset();
      feed.publish();
      for (const reader of readers) {
        reader.read();
        const followed = reader.rows;
        reader.reset();
        expect(followed).toEqual(reader.rows);
      }
    }),
    { numRuns: 2_000, seed: 18, examples: [[SEEN_FOR_A_MOMENT]] },
  );
});
