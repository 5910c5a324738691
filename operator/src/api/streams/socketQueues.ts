import { open } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { lazy } from '../../../../common/model/memo.ts';

/**
 * Returns the number of bytes in a connection's kernel send queue, or undefined if unknown. These
 * are the bytes that the peer has not yet received. The kernel buffers megabytes even if the peer
 * reads nothing, so only this queue shows whether a slow reader is making progress.
 */
export type QueueOf = (socket: Socket | null) => number | undefined;

const TABLES = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
/**
 * Matches the line of a socket that has unsent bytes. It captures the local port; the last 32 bits of
 * the remote address together with the remote port; and the send queue size.
 * Source: Linux `Documentation/networking/proc_net_tcp.rst`.
 */
const LINE =
  /^ *\d+: [0-9A-F]+:([0-9A-F]{4}) [0-9A-F]*([0-9A-F]{8}:[0-9A-F]{4}) [0-9A-F]{2} (?!0{8})([0-9A-F]{8}):/gm;

let pendingRead: Promise<QueueOf> | undefined;

/** Reads the send queues from the system; concurrent callers share one result. */
export function readSocketQueues(): Promise<QueueOf> {
  pendingRead ??= readTables().finally(() => {
    pendingRead = undefined;
  });
  return pendingRead;
}

/**
 * Linux answers each read of a table with at most one page, which has 27 connections, and each read
 * takes a turn of the event loop. One `readv` goes on for as long as it can fill whole parts.
 */
const PARTS = { count: 512, bytes: 2048 } as const;
const scratch = lazy(() => Array.from({ length: PARTS.count }, () => Buffer.alloc(PARTS.bytes)));

async function readTable(path: string): Promise<string> {
  const file = await open(path);
  try {
    for (let text = ''; ; ) {
      const { bytesRead } = await file.readv(scratch());
      if (bytesRead === 0) return text;
      text += Buffer.concat(scratch(), bytesRead).toString('latin1');
    }
  } finally {
    await file.close();
  }
}

async function readTables(): Promise<QueueOf> {
  const tables: string[] = [];
  // One after the other, because they share the parts.
  for (const path of TABLES) tables.push(await readTable(path).catch(() => ''));
  if (tables.every((text) => text === '')) return () => undefined;
  const queues = new Map<string, number>();
  for (const text of tables)
    for (const [, local, remote, bytes = ''] of text.matchAll(LINE))
      queues.set(`${local} ${remote}`, Number.parseInt(bytes, 16));
  return (socket) => (socket === null ? undefined : (queues.get(keyOf(socket)) ?? 0));
}

const hex = (value: number, digits: number): string =>
  value.toString(16).toUpperCase().padStart(digits, '0');

const keyOf = ({ localPort = 0, remoteAddress = '', remotePort = 0 }: Socket): string =>
  `${hex(localPort, 4)} ${lastBytes(remoteAddress)
    .toReversed()
    .map((byte) => hex(byte, 2))
    .join('')}:${hex(remotePort, 4)}`;

/**
 * Returns the last four bytes of an address. For IPv4, including IPv4-mapped IPv6, that is the
 * whole address.
 */
function lastBytes(address: string): readonly number[] {
  const groups = address.replace(/%.*/, '').split(':');
  const last = groups.at(-1) ?? '';
  if (last.includes('.')) return last.split('.').map(Number);
  return groups.slice(-2).flatMap((group) => {
    const value = Number.parseInt(group || '0', 16);
    return [value >> 8, value & 0xff];
  });
}
