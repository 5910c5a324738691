import type { AgentId } from '../../../common/model/ids.ts';
import { add, type Resources, sumOf } from '../../../common/model/resources.ts';
import { AgentBook, REVOCABLE, reservedId, UNRESERVED, volumeId } from './agentBook.ts';
import { splitPorts, withPorts } from './amounts.ts';
import { type Piece, piecesOf } from './answers.ts';
import type { AgentFields, EventOf } from './events.ts';
import { agentFault } from './faults.ts';

/** The master's registry of agents. Methods return an error string when they reject an event. */
export class Agents {
  readonly #all = new Map<AgentId, AgentBook>();
  #listed: ReadonlySet<AgentId> | undefined;

  get(id: AgentId): AgentBook | undefined {
    return this.#all.get(id);
  }

  all(): readonly AgentBook[] {
    return [...this.#all.values()];
  }

  remove(id: AgentId): void {
    this.#all.delete(id);
  }

  /**
   * Restricts allocation to the listed agents. The restriction also applies to agents added later.
   * Undefined allows all agents. Returns the agents whose state changed.
   */
  whitelist(listed: readonly AgentId[] | undefined): readonly AgentBook[] {
    this.#listed = listed === undefined ? undefined : new Set(listed);
    return this.all().filter((book) => {
      const before = book.isListed;
      book.isListed = this.#listed?.has(book.id) ?? true;
      return book.isListed !== before;
    });
  }

  set(
    event: EventOf<'addAgent'> | EventOf<'updateAgent'>,
  ): { readonly book: AgentBook; readonly isChanged: boolean } | string {
    const known = this.#all.get(event.id);
    if (event.kind === 'addAgent' && known !== undefined)
      return `agent ${event.id} already exists (duplicate id)`;
    if (event.kind === 'updateAgent' && known === undefined) return `there is no agent ${event.id}`;
    const fault = agentFault(event.id, event);
    if (fault !== undefined) return fault;
    const book = known ?? new AgentBook(event.id);
    const uses = usesAfter(book, event);
    if (typeof uses === 'string') return uses;
    const before = JSON.stringify([book.fields, ...book.buckets.values()]);
    enter(book, event);
    for (const { use, pieces } of uses)
      for (const { bucket, amounts } of pieces) {
        const row = book.holding(use, bucket);
        row.used[use.tier ?? 'production'] = add(row.used[use.tier ?? 'production'], amounts);
      }
    book.isListed = this.#listed?.has(book.id) ?? true;
    if (event.kind === 'addAgent') book.unavailability = event.unavailability;
    this.#all.set(book.id, book);
    const isSame = JSON.stringify([book.fields, ...book.buckets.values()]) === before;
    return { book, isChanged: uses.length > 0 || !isSame };
  }
}

type Use = NonNullable<AgentFields['used']>[number];

/** Validates the reported usage against the agent's state after the update. */
function usesAfter(
  book: AgentBook,
  event: AgentFields,
): readonly { readonly use: Use; readonly pieces: readonly Piece[] }[] | string {
  const after = new AgentBook(book.id);
  for (const bucket of book.buckets.values()) after.buckets.set(bucket.id, { ...bucket });
  enter(after, event);
  const uses: { readonly use: Use; readonly pieces: readonly Piece[] }[] = [];
  for (const use of event.used ?? []) {
    const pieces = piecesOf(after, use);
    if (typeof pieces === 'string') return pieces;
    uses.push({ use, pieces });
  }
  return uses;
}

/** Applies the fields that the event sets, and leaves the others unchanged. */
function enter(book: AgentBook, event: AgentFields): void {
  const { total, ports, revocable, reserved, volumes } = event;
  const { attributes, notText, capabilities, region, zone, schedulable } = event;
  const named = { attributes, notText, capabilities, region, zone, schedulable };
  const given = Object.entries(named).filter(([, value]) => value !== undefined);
  book.fields = { ...book.fields, ...Object.fromEntries(given) };
  if (total !== undefined || ports !== undefined) {
    const before = book.buckets.get(UNRESERVED)?.total ?? {};
    const kept = splitPorts(before);
    const now = withPorts(total ?? kept.resources, ports ?? kept.ports);
    book.resize({ id: UNRESERVED, stack: [] }, now);
  }
  if (revocable !== undefined) book.resize({ id: REVOCABLE, stack: [] }, withPorts(revocable));
  if (reserved !== undefined) {
    const stacks = new Map<string, Resources>();
    const all = new Map(reserved.map((part) => [reservedId(part.stack), part.stack]));
    for (const part of reserved) {
      const id = reservedId(part.stack);
      stacks.set(id, sumOf([stacks.get(id) ?? {}, withPorts(part.resources, part.ports)]));
    }
    for (const bucket of book.buckets.values())
      if (bucket.stack.length > 0 && bucket.volume === undefined && !all.has(bucket.id))
        book.resize(bucket, {});
    for (const [id, stack] of all) book.resize({ id, stack }, stacks.get(id) ?? {});
  }
  if (volumes !== undefined) {
    const ids = new Set(volumes.map((volume) => volumeId(volume.id)));
    for (const bucket of book.buckets.values())
      if (bucket.volume !== undefined && bucket.stack.length === 0 && !ids.has(bucket.id))
        book.resize(bucket, {});
    for (const { id, sizeBytes } of volumes)
      book.resize(
        { id: volumeId(id), stack: [], volume: { id, shared: false } },
        { disk: sizeBytes },
      );
  }
}
