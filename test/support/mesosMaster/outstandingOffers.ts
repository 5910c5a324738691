import { type OfferId, offerId } from '../../../common/model/ids.ts';
import { type Resources, sumOf } from '../../../common/model/resources.ts';
import type { OutstandingOffer } from '../../../operator/src/allocator/offerBook.ts';
import { type AgentBook, type Holding, REVOCABLE } from './agentBook.ts';
import { counted } from './amounts.ts';

/**
 * Converts an agent's offered resources to the operator's `OutstandingOffer` type, one offer per
 * framework and role.
 */
export const outstandingOffers = (book: AgentBook): readonly OutstandingOffer[] =>
  book.offeredClients().map((client) => {
    const rows = book.rows(client);
    const sum = (some: readonly Holding[]): Resources =>
      sumOf(some.map((row) => counted(row.offered)));
    const lent = rows.filter((row) => row.bucket === REVOCABLE);
    const own = rows.filter((row) => row.bucket !== REVOCABLE && !isShared(book, row));
    const reserved = own.filter((row) => (book.bucket(row.bucket)?.stack ?? []).length > 0);
    return {
      ...client,
      id: idOf(book, client),
      agent: book.id,
      resources: sum(own),
      revocable: sum(lent),
      reserved: sum(reserved),
      reservedBy: reserved.map((row) => ({
        role: client.role,
        resources: counted(row.offered),
        reservationId: row.bucket,
      })),
      fromHold: sumOf(rows.map((row) => counted(row.fromHold))),
      issuedAtMs: Math.max(...rows.map((row) => row.offeredAtMs)),
    };
  });

const isShared = (book: AgentBook, row: Holding): boolean =>
  book.bucket(row.bucket)?.volume?.shared === true;

const idOf = (book: AgentBook, client: { framework: string; role: string }): OfferId =>
  offerId(`${client.framework} ${client.role} ${book.id}`);
