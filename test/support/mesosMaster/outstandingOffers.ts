import { type OfferId, offerId } from '../../../common/model/ids.ts';
import { type Resources, sumOf } from '../../../common/model/resources.ts';
import type { OutstandingOffer } from '../../../operator/src/allocator/offerBook.ts';
import { type AgentBook, type Holding, REVOCABLE } from './agentBook.ts';
import { counted } from './amounts.ts';

/** What is offered on an agent, in the words of the operator's rules: one offer per framework and role. */
export const outstandingOffers = (book: AgentBook): readonly OutstandingOffer[] =>
  book.offeredClients().map((client) => {
    const rows = book.rows(client);
    const sum = (some: readonly Holding[]): Resources =>
      sumOf(some.map((one) => counted(one.offered)));
    const lent = rows.filter((one) => one.pool === REVOCABLE);
    const own = rows.filter((one) => one.pool !== REVOCABLE && !isShared(book, one));
    const reserved = own.filter((one) => (book.pool(one.pool)?.stack ?? []).length > 0);
    return {
      ...client,
      id: idOf(book, client),
      agent: book.id,
      resources: sum(own),
      revocable: sum(lent),
      reserved: sum(reserved),
      reservedBy: reserved.map((one) => ({
        role: client.role,
        resources: counted(one.offered),
        reservationId: one.pool,
      })),
      fromHold: sumOf(rows.map((one) => counted(one.fromHold))),
      issuedAtMs: Math.max(...rows.map((one) => one.offeredAtMs)),
    };
  });

const isShared = (book: AgentBook, one: Holding): boolean =>
  book.pool(one.pool)?.volume?.shared === true;

const idOf = (book: AgentBook, client: { framework: string; role: string }): OfferId =>
  offerId(`${client.framework} ${client.role} ${book.id}`);
