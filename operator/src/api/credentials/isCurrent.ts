import { createPrivateKey, X509Certificate } from 'node:crypto';

/** A private key with its certificate, both as PEM. */
export interface Certified {
  readonly key: string;
  readonly certificate: string;
}

/** What clients expect of a certificate. Without a host, they expect that of a CA. */
interface Expected {
  readonly authority: Certified;
  readonly host?: string;
  readonly nowMs: number;
}

/** Whether the certificate belongs to the key. Missing or damaged text is no pair. */
export function isPair({ key, certificate }: Certified): boolean {
  try {
    return new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

export const expiryOf = ({ certificate }: Certified): number =>
  new X509Certificate(certificate).validToDate.getTime();

/**
 * Whether a certificate can stay: a client would accept it, and less than half of its life has
 * passed. Assumes that `authority` is `own`, or current.
 */
export function isCurrent(own: Certified, { authority, host, nowMs }: Expected): boolean {
  if (!isPair(own)) return false;
  const certificate = new X509Certificate(own.certificate);
  const issuer = new X509Certificate(authority.certificate);
  const [fromMs, toMs] = [certificate.validFromDate.getTime(), certificate.validToDate.getTime()];
  return (
    fromMs <= nowMs &&
    nowMs < (fromMs + toMs) / 2 &&
    (host === undefined ? certificate.ca : certificate.checkHost(host) !== undefined) &&
    certificate.checkIssued(issuer) &&
    certificate.verify(issuer.publicKey)
  );
}
