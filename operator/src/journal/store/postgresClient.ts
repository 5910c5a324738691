import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { callbackify } from 'node:util';
import { Client, type ClientConfig } from 'pg';
import { authenticationFault, type ServerMessage } from './postgresAuthentication.ts';
import type { Settings } from './postgresParameters.ts';

/** The name that `openssl rehash` gives a revocation list. */
const CRL_FILE = /^[0-9a-f]{8}\.r\d+$/;
const CRL = /-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g;

/**
 * Returns a client class for a pool. Each connection reads the TLS files again, so a new revocation
 * list needs no restart, and checks how the server authenticates it.
 */
export const clientClassFor = (settings: Settings): typeof Client =>
  class extends Client {
    readonly #tls: ConnectionOptions | undefined;

    constructor(config?: string | ClientConfig) {
      // The pool makes the password non-enumerable, so it must be named to be copied.
      const { ssl, password, ...rest } = config as ClientConfig;
      const tls = typeof ssl === 'object' ? { ...ssl } : undefined;
      super({ ...rest, password, ssl: tls ?? false });
      this.#tls = tls;
      guardAuthentication(this, settings);
    }

    override connect(): Promise<Client>;
    override connect(callback: (error: Error) => void): void;
    override connect(callback?: (error: Error) => void): Promise<Client> | undefined {
      if (callback === undefined) return this.#connect();
      callbackify(() => this.#connect())(callback);
      return undefined;
    }

    async #connect(): Promise<Client> {
      try {
        if (this.#tls !== undefined) Object.assign(this.#tls, readTlsFiles(settings));
        return await super.connect();
      } catch (error) {
        // node-postgres leaves the socket open if it rejects the server's proof.
        this.connection.stream.destroy();
        throw error;
      }
    }
  };

/** node-postgres emits `message` before it acts on a message, so no password is sent on a fault. */
function guardAuthentication({ connection }: Client, settings: Settings): void {
  const earlier = new Set<string>();
  const check = (message: ServerMessage): void => {
    const fault = authenticationFault(settings, earlier, message);
    earlier.add(message.name);
    if (fault !== undefined || message.name === 'readyForQuery') connection.off('message', check);
    if (fault === undefined) return;
    // The same packet may hold the message that would complete the connection.
    connection.removeAllListeners('readyForQuery');
    connection.stream.destroy(new Error(fault));
  };
  connection.on('message', check);
}

function readTlsFiles(settings: Settings): ConnectionOptions {
  const { sslrootcert, sslcert, sslkey, sslpassword, sslcertmode, sslcrl, sslcrldir } = settings;
  // As in libpq, a client certificate that does not exist is not sent.
  const sendsCertificate = sslcert && sslcertmode !== 'disable' && existsSync(sslcert);
  return {
    ...(sslrootcert && sslrootcert !== 'system' && { ca: readFileSync(sslrootcert) }),
    ...(sendsCertificate && { cert: readFileSync(sslcert) }),
    ...(sendsCertificate && sslkey && { key: readFileSync(sslkey) }),
    ...(sslpassword && { passphrase: sslpassword }),
    ...((sslcrl || sslcrldir) && { crl: readRevocationLists(settings) }),
  };
}

/** Returns each list separately, because Node reads only the first of a text. */
function readRevocationLists({ sslcrl, sslcrldir }: Settings): string[] {
  const inFolder = sslcrldir
    ? readdirSync(sslcrldir)
        .filter((name) => CRL_FILE.test(name))
        .map((name) => join(sslcrldir, name))
    : [];
  const lists = [...(sslcrl ? [sslcrl] : []), ...inFolder].flatMap(
    (path) => readFileSync(path, 'utf8').match(CRL) ?? [],
  );
  if (lists.length > 0) return lists;
  throw new Error(
    `${sslcrl ?? sslcrldir} has no revocation list; give sslcrl a PEM file, or sslcrldir a folder prepared with \`openssl rehash\``,
  );
}
