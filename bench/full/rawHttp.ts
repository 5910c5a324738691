import { connect, type Socket } from 'node:net';
import { connect as connectTls, type SecureContext } from 'node:tls';

/**
 * A minimal HTTP/1.1 client over raw sockets, for generating load. A client library would use too
 * much of the second core. Connections stay open, and each carries one request at a time.
 */

export interface Reply {
  readonly status: number;
  readonly body: string;
}

export interface Target {
  readonly host: string;
  readonly port: number;
  readonly path: string;
  /** Absent for a server without TLS. */
  readonly secureContext?: SecureContext;
}

export const connectTo = ({ host, port, secureContext }: Target): Socket =>
  (secureContext
    ? connectTls({ host, port, secureContext })
    : connect({ host, port })
  ).setNoDelay();

export function postText(
  { host, path }: Target,
  headers: { readonly [name: string]: string },
  body: string,
): string {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return `POST ${path} HTTP/1.1\r\nHost: ${host}\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\n${lines.join('')}\r\n${body}`;
}

export interface Stream extends Reply {
  readonly streamId: string;
  /** Calls back for each chunk of a streamed reply. */
  follow(onChunk: (chunk: string) => void, onClose: () => void): void;
  destroy(): void;
}

/** Sends a request and keeps its reply open; `body` is empty unless the status is an error. */
export function openStream(target: Target, text: string): Promise<Stream> {
  return new Promise((resolve, reject) => {
    const socket = connectTo(target);
    socket.setEncoding('latin1');
    let held = '';
    const onHead = (data: string): void => {
      held += data;
      const end = held.indexOf('\r\n\r\n');
      if (end < 0) return;
      socket.off('data', onHead);
      const head = held.slice(0, end);
      held = held.slice(end + 4);
      const status = Number(head.slice(9, 12));
      resolve({
        status,
        body: status === 200 ? '' : held,
        streamId: /\r\nmesos-stream-id: *(\S+)/i.exec(head)?.[1] ?? '',
        follow: (onChunk, onClose) => {
          const read = chunkReader(onChunk);
          read(held);
          socket.on('data', read);
          socket.on('close', onClose);
        },
        destroy: () => socket.destroy(),
      });
    };
    socket.on('data', onHead);
    socket.on('error', reject);
    socket.write(text);
  });
}

/** Parses the chunked transfer coding. Source: RFC 9112 section 7.1. */
function chunkReader(onChunk: (chunk: string) => void): (text: string) => void {
  let held = '';
  return (text) => {
    held = held === '' ? text : held + text;
    for (;;) {
      const line = held.indexOf('\r\n');
      if (line < 0) return;
      const length = Number.parseInt(held.slice(0, line), 16);
      const end = line + 2 + length;
      if (held.length < end + 2) return;
      onChunk(held.slice(line + 2, end));
      held = held.slice(end + 2);
    }
  };
}
