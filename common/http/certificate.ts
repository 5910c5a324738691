import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '../model/errorMessage.ts';
import type { CancelTimer, Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';

/** A certificate with its key, as PEM. */
export interface KeyPair {
  readonly cert: Buffer;
  readonly key: Buffer;
}

export interface CertificateOptions {
  /** Folder with `tls.crt` and `tls.key`, as in a mounted TLS Secret. */
  readonly dir: string;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * How often to check the files for changes. The mounted files can lag behind the Secret by up to a
 * minute.
 */
const CHECK_MS = 10_000;

/**
 * Reads a certificate and its key. Rejects if a file is missing, or if the key and certificate do
 * not match. The error message names the folder.
 */
export async function readCertificate(dir: string): Promise<KeyPair> {
  try {
    const [cert, key] = await Promise.all([
      readFile(join(dir, 'tls.crt')),
      readFile(join(dir, 'tls.key')),
    ]);
    // Throws if certificate or key is invalid, or if they do not match.
    process.getBuiltinModule('node:tls').createSecureContext({ cert, key });
    return { cert, key };
  } catch (cause) {
    const why = errorMessage(cause);
    throw new Error(`no usable certificate in ${dir} (tls.crt, tls.key): ${why}`, { cause });
  }
}

/**
 * Calls `onChange` whenever the certificate on disk changes. An invalid certificate is logged and
 * the previous certificate stays in use, because the Secret may be half written.
 */
export function watchCertificate(
  current: KeyPair,
  onChange: (next: KeyPair) => void,
  { dir, clock, log }: CertificateOptions,
): CancelTimer {
  let known = current;
  let isStopped = false;
  let cancel: CancelTimer = () => {};
  const check = async (): Promise<void> => {
    try {
      const next = await readCertificate(dir);
      if (!isStopped && !(next.cert.equals(known.cert) && next.key.equals(known.key))) {
        known = next;
        onChange(next);
        log.info('certificate reloaded', { dir });
      }
    } catch (error) {
      log.error('certificate not reloaded; the previous one stays in use', { error });
    }
    if (!isStopped) cancel = clock.setTimer(CHECK_MS, () => void check());
  };
  cancel = clock.setTimer(CHECK_MS, () => void check());
  return () => {
    isStopped = true;
    cancel();
  };
}
