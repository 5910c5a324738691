import { once } from 'node:events';
import { connect, createServer, type ListenOptions, type NetConnectOpts } from 'node:net';
import { pipeline } from 'node:stream';

/** Forwards connections until this process ends. An error closes both sides of its connection. */
export async function startRelay(from: ListenOptions, to: NetConnectOpts): Promise<void> {
  const server = createServer((client) => pipeline(client, connect(to), client, () => undefined));
  await once(server.listen(from).unref(), 'listening');
}
