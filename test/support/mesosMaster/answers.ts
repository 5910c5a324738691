import { TIERS, type Tier } from '../../../common/model/job.ts';
import {
  add,
  fits,
  isEmpty,
  min,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import type { OfferFilter } from '../../../operator/src/allocator/types.ts';
import {
  type AgentBook,
  type Holding,
  REVOCABLE,
  reservedId,
  UNRESERVED,
  usedOf,
  volumeId,
} from './agentBook.ts';
import { amountsFault, counted, describeAmounts, inUnits, withPorts } from './amounts.ts';
import type { EventOf, Holder, Parts } from './events.ts';

/** An amount of one pool. */
export interface Piece {
  readonly pool: string;
  readonly amounts: Resources;
}

/** What parts mean on an agent; a text says what is wrong with them. */
export function piecesOf(book: AgentBook, parts: Parts): readonly Piece[] | string {
  const fault = partsFault(parts);
  if (fault !== undefined) return fault;
  const pieces: Piece[] = [
    { pool: UNRESERVED, amounts: withPorts(parts.resources, parts.ports) },
    { pool: REVOCABLE, amounts: withPorts(parts.revocable) },
  ];
  for (const part of parts.reserved ?? []) {
    const pool = reservedId(part.stack);
    const amounts = withPorts(part.resources, part.ports);
    if (isEmpty(amounts)) continue;
    if (book.pool(pool) === undefined)
      return `agent ${book.id} has nothing reserved to ${part.stack.join(' then ')}`;
    pieces.push({ pool, amounts });
  }
  for (const { id } of parts.volumes ?? []) {
    const pool = book.pool(volumeId(id));
    if (pool === undefined) return `agent ${book.id} has no volume ${id}`;
    pieces.push({ pool: pool.id, amounts: pool.total });
  }
  return pieces.filter((piece) => !isEmpty(piece.amounts));
}

export function partsFault(parts: Parts): string | undefined {
  let fault =
    amountsFault('resources', parts.resources) ?? amountsFault('revocable', parts.revocable);
  for (const part of parts.reserved ?? []) fault ??= amountsFault('reserved', part.resources);
  return fault;
}

const offeredPieces = (book: AgentBook, holder: Holder): readonly Piece[] =>
  book
    .rows(holder)
    .filter((one) => !isEmpty(one.offered))
    .map((one) => ({ pool: one.pool, amounts: one.offered }));

/** The pieces an answer is about, each within what is held; a text says what is missing. */
function answered(
  book: AgentBook,
  holder: Holder & { readonly parts?: Parts },
  from: 'offered' | 'held',
): readonly Piece[] | string {
  const where = `${from} by ${holder.framework} in ${holder.role} on ${holder.agent}`;
  if (holder.parts === undefined) {
    const pieces = offeredPieces(book, holder);
    return pieces.length === 0 ? `nothing is ${where.replace('held', 'offered')}` : pieces;
  }
  const pieces = piecesOf(book, holder.parts);
  if (typeof pieces === 'string') return pieces;
  for (const { pool, amounts } of pieces) {
    const one = book.rows(holder).find((row) => row.pool === pool);
    const has = one === undefined ? {} : sumOf([one.offered, from === 'held' ? usedOf(one) : {}]);
    if (!fits(amounts, has))
      return `${describeAmounts(subtract(amounts, has))} more than is ${where}`;
  }
  return pieces;
}

/** Gives back what is held. Returns the refusal it leaves, or what is wrong. */
export function recover(
  book: AgentBook,
  event: EventOf<'recover'>,
  untilMs: number,
): OfferFilter | string | undefined {
  const pieces = answered(book, event, 'held');
  if (typeof pieces === 'string') return pieces;
  const fault = event.tier === undefined ? undefined : returnFault(book, event, pieces, event.tier);
  if (fault !== undefined) return fault;
  for (const { pool, amounts } of pieces) release(book.holding(event, pool), amounts, event.tier);
  const isLent = (piece: Piece): boolean => piece.pool === REVOCABLE;
  const sum = (some: readonly Piece[]): Resources => sumOf(some.map((one) => counted(one.amounts)));
  book.tidy();
  const { framework, role, agent } = event;
  if ((event.refuseMs ?? 0) <= 0 || pieces.length === 0) return undefined;
  return {
    framework,
    role,
    agent,
    refused: sum(pieces.filter((piece) => !isLent(piece))),
    refusedRevocable: sum(pieces.filter(isLent)),
    untilMs,
  };
}

/** Offered amounts come back first, then used ones: those of a tier, or production's before the next tier's. */
export function release(one: Holding, amounts: Resources, of?: Tier): void {
  const offered = min(amounts, one.offered);
  one.offered = subtract(one.offered, offered);
  one.fromHold = min(one.fromHold, one.offered);
  let left = subtract(amounts, offered);
  for (const tier of of === undefined ? TIERS : [of]) {
    const part = min(left, one.used[tier]);
    one.used[tier] = subtract(one.used[tier], part);
    left = subtract(left, part);
  }
}

function returnFault(
  book: AgentBook,
  holder: Holder,
  pieces: readonly Piece[],
  tier: Tier,
): string | undefined {
  for (const { pool, amounts } of pieces) {
    const one = book.holding(holder, pool);
    const used = subtract(amounts, one.offered);
    for (const name in used) {
      const [gives, has] = [used[name] ?? 0, one.used[tier][name] ?? 0];
      if (gives > has)
        return `${name} ${inUnits(name, gives)} is more than the ${inUnits(name, has)} that tasks of tier ${tier} use there`;
    }
  }
  return undefined;
}

/** Turns offered into used, unless a text says why not; `judge` says it of what would start. */
export function use(
  book: AgentBook,
  event: EventOf<'use'>,
  judge: (pieces: readonly Piece[]) => string | undefined,
): string | undefined {
  const pieces = answered(book, event, 'offered');
  if (typeof pieces === 'string') return pieces;
  const fault = judge(pieces);
  if (fault !== undefined) return fault;
  const tier = event.tier ?? 'production';
  for (const { pool, amounts } of pieces) {
    const one = book.holding(event, pool);
    const spent = min(one.fromHold, amounts);
    one.held = subtract(one.held, spent);
    one.fromHold = subtract(one.fromHold, spent);
    one.offered = subtract(one.offered, amounts);
    one.used[tier] = add(one.used[tier], amounts);
  }
  return undefined;
}

export function hold(book: AgentBook, event: EventOf<'hold'>): string | undefined {
  if (!isEmpty(event.parts.revocable ?? {})) return 'revocable resources cannot be held';
  const pieces = piecesOf(book, event.parts);
  if (typeof pieces === 'string') return pieces;
  for (const { pool, amounts } of pieces) {
    const one = book.holding(event, pool);
    one.held = add(one.held, amounts);
  }
  return undefined;
}

/** Ends what is held; the part that is in an offer stays the framework's as any other offer. */
export function unhold(book: AgentBook, holder: Holder): void {
  for (const one of book.rows(holder)) {
    one.held = {};
    one.fromHold = {};
  }
  book.tidy();
}
