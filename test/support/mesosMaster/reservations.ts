import {
  add,
  fits,
  isEmpty,
  min,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import {
  type AgentBook,
  type Bucket,
  reservedId,
  UNRESERVED,
  usedOf,
  volumeId,
} from './agentBook.ts';
import { amountsFault, describeAmounts, withPorts } from './amounts.ts';
import { release } from './answers.ts';
import type { Applied, EventOf, Holder } from './events.ts';
import { stackFault } from './faults.ts';

type Who = Pick<EventOf<'reserve'>, 'framework' | 'role'>;
type Target = Omit<Bucket, 'total'>;

/**
 * A transfer between two buckets of an agent. It moves either free resources, or resources that one
 * framework holds.
 */
interface Exchange {
  readonly from: Bucket;
  readonly to: Target;
  readonly amounts: Resources;
  readonly who: Who;
  /** Description of the source, for error messages. */
  readonly where: string;
}

const UNRESERVED_BUCKET: Target = { id: UNRESERVED, stack: [] };
const reservedBucket = (stack: Bucket['stack']): Target =>
  stack.length === 0 ? UNRESERVED_BUCKET : { id: reservedId(stack), stack };
const wordsOf = (stack: Bucket['stack']): string =>
  stack.length === 0 ? 'unreserved' : `reserved to ${stack.join(' then ')}`;

/**
 * Applies changes to an agent's reservations and volumes. In mezzo mode, conflicting offers are
 * rescinded.
 */
export class Reservations {
  readonly #takesBack: boolean;

  constructor(mode: 'mezzo' | 'mesos') {
    this.#takesBack = mode === 'mezzo';
  }

  /**
   * Moves resources from the parent reservation into a reservation (reserve), or back to the parent
   * (unreserve).
   */
  change(book: AgentBook, event: EventOf<'reserve'> | EventOf<'unreserve'>): Applied {
    const fault = stackFault(event.stack) ?? amountsFault('reservation', event.resources);
    if (fault !== undefined) return refused(fault);
    const inner = reservedBucket(event.stack);
    const outer = reservedBucket(event.stack.slice(0, -1));
    const [from, to] = event.kind === 'reserve' ? [outer, inner] : [inner, outer];
    const amounts = withPorts(event.resources, event.ports);
    return this.#exchange(book, { from, to, amounts, who: event, where: wordsOf(from.stack) });
  }

  createVolume(book: AgentBook, event: EventOf<'createVolume'>): Applied {
    const { id, sizeBytes, shared, stack } = event;
    if (book.bucket(volumeId(id)) !== undefined)
      return refused(`agent ${book.id} has a volume ${id} already`);
    const amounts = { disk: sizeBytes };
    const fault =
      amountsFault('volume', amounts) ?? (stack.length > 0 ? stackFault(stack) : undefined);
    if (fault !== undefined) return refused(fault);
    if (sizeBytes === 0) return refused(`volume ${id} has no size`);
    const to = { id: volumeId(id), stack, volume: { id, shared } };
    const from = reservedBucket(stack);
    return this.#exchange(book, { from, to, amounts, who: event, where: wordsOf(stack) });
  }

  destroyVolume(book: AgentBook, event: EventOf<'destroyVolume'>): Applied {
    const volume = book.bucket(volumeId(event.id));
    if (volume === undefined) return refused(`agent ${book.id} has no volume ${event.id}`);
    const others = book
      .rows()
      .filter((row) => row.bucket === volume.id)
      .filter((row) => row.framework !== event.framework || row.role !== event.role);
    const users = others.filter((row) => !isEmpty(usedOf(row)) || !isEmpty(row.held));
    const rescinds = others.filter((row) => !users.includes(row)).map((row) => rescind(book, row));
    if (users.length > 0)
      return refused(
        `volume ${event.id} on ${book.id} is in use by ${users.map((row) => row.framework).join(', ')}`,
      );
    const isMine = book.rows(event).some((row) => row.bucket === volume.id);
    const who = isMine ? event : {};
    move(book, {
      from: volume,
      to: reservedBucket(volume.stack),
      amounts: volume.total,
      who,
      where: '',
    });
    return { kind: 'ok', rescinds };
  }

  #exchange(book: AgentBook, wanted: Omit<Exchange, 'from'> & { readonly from: Target }): Applied {
    const from = book.bucket(wanted.from.id);
    if (from === undefined) return refused(`nothing is ${wanted.where} on ${book.id}`);
    const exchange = { ...wanted, from };
    const { who, amounts, where } = exchange;
    const isOperators = who.framework === undefined;
    const most =
      isOperators && this.#takesBack
        ? sumOf([book.free(from.id), offeredIn(book, from)])
        : undefined;
    const lacking = subtract(amounts, most ?? availableTo(book, exchange));
    const whose = isOperators ? 'free and ' : '';
    const holder = isOperators ? '' : ` and held by ${who.framework}`;
    if (!isEmpty(lacking))
      return refused(
        `${describeAmounts(lacking)} more than is ${whose}${where}${holder} on ${book.id}`,
      );
    const rescinds: Holder[] = [];
    for (const client of book.offeredClients()) {
      if (fits(amounts, availableTo(book, exchange))) break;
      rescinds.push(rescind(book, client));
    }
    move(book, exchange);
    return { kind: 'ok', rescinds };
  }
}

const refused = (message: string): Applied => ({ kind: 'refused', message });

/** Rescinds a client's offer and returns its holder. */
export function rescind(book: AgentBook, { framework, role }: Omit<Holder, 'agent'>): Holder {
  book.withdraw({ framework, role });
  return { framework, role, agent: book.id };
}

/**
 * Returns the amounts that would become free if a bucket's offers were rescinded. Amounts that came
 * from a hold are excluded, because they would return to the hold.
 */
const offeredIn = (book: AgentBook, bucket: Bucket): Resources =>
  sumOf(
    book.rows().map((row) => (row.bucket === bucket.id ? subtract(row.offered, row.fromHold) : {})),
  );

function availableTo(book: AgentBook, { from, who }: Exchange): Resources {
  if (who.framework === undefined) return book.free(from.id);
  const mine = book.rows(who).find((row) => row.bucket === from.id);
  return mine === undefined ? {} : sumOf([mine.offered, usedOf(mine)]);
}

function move(book: AgentBook, { from, to, amounts, who }: Exchange): void {
  const { framework, role } = who;
  const target = add(book.bucket(to.id)?.total ?? {}, amounts);
  if (framework !== undefined && role !== undefined) {
    const before = book.holding({ framework, role }, from.id);
    const after = book.holding({ framework, role }, to.id);
    const offered = min(amounts, before.offered);
    const had = { ...before.used };
    release(before, amounts);
    after.offered = add(after.offered, offered);
    after.offeredAtMs = before.offeredAtMs;
    for (const tier of ['production', 'preemptible', 'revocable'] as const)
      after.used[tier] = add(after.used[tier], subtract(had[tier], before.used[tier]));
  }
  from.total = subtract(from.total, amounts);
  book.resize(to, target);
  book.tidy();
}
