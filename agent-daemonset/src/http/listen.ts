import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { joinHostPort, listenHost } from '../../../common/model/addresses.ts';

export interface Listener {
  readonly port: number;
  /** Stops listening and closes all connections. */
  close(): Promise<void>;
}

/**
 * Resolves when the server is listening. Without a host, it listens on all addresses. With port 0,
 * it picks a free port. An error message names `flag`, so that the user can choose another port.
 */
export async function listen(
  server: Server,
  { host, port }: { readonly host?: string; readonly port: number },
  flag: string,
): Promise<Listener> {
  await new Promise<void>((resolve, reject) => {
    const address = host === undefined ? `port ${port}` : joinHostPort(host, port);
    server.once('error', (error) =>
      reject(new Error(`cannot listen on ${address} (${flag}): ${error.message}`)),
    );
    server.listen(port, listenHost(host), resolve);
  });
  return {
    port: (server.address() as AddressInfo).port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
