import { X509Certificate } from 'node:crypto';
import { type CertificateOptions, readCertificate } from '../../../common/http/certificate.ts';
import { type CancelTimer, repeat } from '../../../common/ports/clock.ts';

export interface ExpiryOptions extends CertificateOptions {
  /** Receives the end of the certificate's validity, in milliseconds since the epoch. */
  readonly onExpiry: (expiryMs: number) => void;
}

const CHECK_MS = 60_000;
const LOG_INTERVAL_MS = 3_600_000;
/** The alert MezzoCertificateExpires uses the same time. */
const WARN_BEFORE_MS = 14 * 86_400_000;

/** Reports when the certificate in a folder expires, and logs once an hour when that is near. */
export async function watchExpiry(options: ExpiryOptions): Promise<CancelTimer> {
  const { dir, clock, log, onExpiry } = options;
  let nextLogMs = Number.NEGATIVE_INFINITY;
  const check = async (): Promise<void> => {
    // The server that uses the folder logs unreadable files.
    const pair = await readCertificate(dir).catch(() => undefined);
    if (pair === undefined) return;
    const expiry = new X509Certificate(pair.cert).validToDate;
    onExpiry(expiry.getTime());
    const leftMs = expiry.getTime() - clock.nowMs();
    if (leftMs > WARN_BEFORE_MS || clock.monotonicMs() < nextLogMs) return;
    nextLogMs = clock.monotonicMs() + LOG_INTERVAL_MS;
    const fields = { dir, expiry: expiry.toISOString() };
    if (leftMs > 0) log.warn('a certificate expires soon; renew it', fields);
    else log.error('a certificate has expired, and clients refuse it; renew it', fields);
  };
  await check();
  return repeat(clock, CHECK_MS, () => void check());
}
