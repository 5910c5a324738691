import { createPrivateKey, X509Certificate } from 'node:crypto';

/** A private key with its certificate, both as PEM. */
export interface Certified {
  readonly key: string;
  readonly certificate: string;
}

/**
 * Whether a certificate can stay: it belongs to its key, the authority signed it, and less than
 * half of its life has passed. Missing or damaged text is not current.
 */
export function isCurrent(own: Certified, authority: Certified, nowMs: number): boolean {
  try {
    const certificate = new X509Certificate(own.certificate);
    const halfMs = (certificate.validFromDate.getTime() + certificate.validToDate.getTime()) / 2;
    return (
      nowMs < halfMs &&
      certificate.checkPrivateKey(createPrivateKey(own.key)) &&
      certificate.verify(new X509Certificate(authority.certificate).publicKey)
    );
  } catch {
    return false;
  }
}
