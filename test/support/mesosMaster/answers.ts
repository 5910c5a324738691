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

/** An amount of one bucket. */
export interface Piece {
  readonly bucket: string;
  readonly amounts: Resources;
}

/** Resolves `Parts` to an agent's buckets. Returns an error string if they are invalid. */
export function piecesOf(book: AgentBook, parts: Parts): readonly Piece[] | string {
  const fault = partsFault(parts);
  if (fault !== undefined) return fault;
  const pieces: Piece[] = [
    { bucket: UNRESERVED, amounts: withPorts(parts.resources, parts.ports) },
    { bucket: REVOCABLE, amounts: withPorts(parts.revocable) },
  ];
  for (const part of parts.reserved ?? []) {
    const bucket = reservedId(part.stack);
    const amounts = withPorts(part.resources, part.ports);
    if (isEmpty(amounts)) continue;
    if (book.bucket(bucket) === undefined)
      return `agent ${book.id} has nothing reserved to ${part.stack.join(' then ')}`;
    pieces.push({ bucket, amounts });
  }
  for (const { id } of parts.volumes ?? []) {
    const bucket = book.bucket(volumeId(id));
    if (bucket === undefined) return `agent ${book.id} has no volume ${id}`;
    pieces.push({ bucket: bucket.id, amounts: bucket.total });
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
    .filter((row) => !isEmpty(row.offered))
    .map((row) => ({ bucket: row.bucket, amounts: row.offered }));

/**
 * Returns the pieces that a framework's response refers to, or an error string if the framework
 * does not hold those pieces.
 */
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
  for (const { bucket, amounts } of pieces) {
    const holding = book.rows(holder).find((row) => row.bucket === bucket);
    const has =
      holding === undefined ? {} : sumOf([holding.offered, from === 'held' ? usedOf(holding) : {}]);
    if (!fits(amounts, has))
      return `${describeAmounts(subtract(amounts, has))} more than is ${where}`;
  }
  return pieces;
}

/** Recovers a framework's resources. Returns the resulting decline filter, or an error. */
export function recover(
  book: AgentBook,
  event: EventOf<'recover'>,
  untilMs: number,
): OfferFilter | string | undefined {
  const pieces = answered(book, event, 'held');
  if (typeof pieces === 'string') return pieces;
  const fault = event.tier === undefined ? undefined : returnFault(book, event, pieces, event.tier);
  if (fault !== undefined) return fault;
  for (const { bucket, amounts } of pieces)
    release(book.holding(event, bucket), amounts, event.tier);
  const isLent = (piece: Piece): boolean => piece.bucket === REVOCABLE;
  const sum = (some: readonly Piece[]): Resources =>
    sumOf(some.map((piece) => counted(piece.amounts)));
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

/**
 * Releases offered amounts first, then used amounts. Used amounts come from the given tier. If no
 * tier is given, production is released first.
 */
export function release(holding: Holding, amounts: Resources, of?: Tier): void {
  const offered = min(amounts, holding.offered);
  holding.offered = subtract(holding.offered, offered);
  holding.fromHold = min(holding.fromHold, holding.offered);
  let left = subtract(amounts, offered);
  for (const tier of of === undefined ? TIERS : [of]) {
    const part = min(left, holding.used[tier]);
    holding.used[tier] = subtract(holding.used[tier], part);
    left = subtract(left, part);
  }
}

function returnFault(
  book: AgentBook,
  holder: Holder,
  pieces: readonly Piece[],
  tier: Tier,
): string | undefined {
  for (const { bucket, amounts } of pieces) {
    const holding = book.holding(holder, bucket);
    const used = subtract(amounts, holding.offered);
    for (const name in used) {
      const [gives, has] = [used[name] ?? 0, holding.used[tier][name] ?? 0];
      if (gives > has)
        return `${name} ${inUnits(name, gives)} is more than the ${inUnits(name, has)} that tasks of tier ${tier} use there`;
    }
  }
  return undefined;
}

/**
 * Moves amounts from offered to used, or returns an error string. `judge` validates the resulting
 * launch.
 */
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
  for (const { bucket, amounts } of pieces) {
    const holding = book.holding(event, bucket);
    const spent = min(holding.fromHold, amounts);
    holding.held = subtract(holding.held, spent);
    holding.fromHold = subtract(holding.fromHold, spent);
    holding.offered = subtract(holding.offered, amounts);
    holding.used[tier] = add(holding.used[tier], amounts);
  }
  return undefined;
}

export function hold(book: AgentBook, event: EventOf<'hold'>): string | undefined {
  if (!isEmpty(event.parts.revocable ?? {})) return 'revocable resources cannot be held';
  const pieces = piecesOf(book, event.parts);
  if (typeof pieces === 'string') return pieces;
  for (const { bucket, amounts } of pieces) {
    const holding = book.holding(event, bucket);
    holding.held = add(holding.held, amounts);
  }
  return undefined;
}

/** Ends a hold. Any part of it that is already offered remains an ordinary offer. */
export function unhold(book: AgentBook, holder: Holder): void {
  for (const holding of book.rows(holder)) {
    holding.held = {};
    holding.fromHold = {};
  }
  book.tidy();
}
