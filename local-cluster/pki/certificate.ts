// @peculiar/x509 needs this polyfill while it loads.
import 'reflect-metadata';
import { generateKeyPairSync, KeyObject, type webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  type X509CertificateCreateCommonParams,
  X509CertificateGenerator,
} from '@peculiar/x509';

/** A private key with its certificate, both as PEM. */
export interface KeyAndCertificate {
  readonly key: string;
  readonly certificate: string;
}

export interface Authority extends KeyAndCertificate {
  readonly commonName: string;
  readonly privateKey: webcrypto.CryptoKey;
}

export interface CertificateRequest {
  readonly commonName: string;
  /** Kubernetes reads these as the user's groups. */
  readonly organizations?: readonly string[];
  /** DNS names and IP addresses of a server; none for a client. */
  readonly hosts?: readonly string[];
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const VALID_MS = 365 * 24 * 3_600_000;
const CLOCK_SKEW_MS = 5 * 60_000;

/** Creates a self-signed authority. */
export async function createAuthority(commonName: string): Promise<Authority> {
  const name = [{ CN: [commonName] }];
  const extensions = [
    new BasicConstraintsExtension(true, undefined, true),
    new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
  ];
  return { commonName, ...(await certifyNewKey({ issuer: name, subject: name, extensions })) };
}

/** Issues a certificate for a server (with hosts) or a client. */
export async function issue(
  authority: Authority,
  { commonName, organizations = [], hosts = [] }: CertificateRequest,
): Promise<KeyAndCertificate> {
  const names = hosts.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }) as const);
  const contents = {
    issuer: [{ CN: [authority.commonName] }],
    subject: [...organizations.map((group) => ({ O: [group] })), { CN: [commonName] }],
    extensions: [
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment, true),
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      ...(names.length > 0 ? [new SubjectAlternativeNameExtension(names)] : []),
    ],
  };
  const { key, certificate } = await certifyNewKey(contents, authority);
  return { key, certificate };
}

/** Without an authority, the new key signs its own certificate. */
async function certifyNewKey(contents: X509CertificateCreateCommonParams, authority?: Authority) {
  const { privateKey, publicKey } = await crypto.subtle.generateKey(ALGORITHM, true, ['sign']);
  const certificate = await X509CertificateGenerator.create({
    ...contents,
    notBefore: new Date(Date.now() - CLOCK_SKEW_MS),
    notAfter: new Date(Date.now() + VALID_MS),
    publicKey,
    // Node knows more usages than a browser, with whose types the console's tests check this file.
    signingKey: (authority?.privateKey ?? privateKey) as webcrypto.CryptoKey & { usages: 'sign'[] },
    signingAlgorithm: ALGORITHM,
  });
  const key = KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }).toString();
  return { privateKey, key, certificate: `${certificate.toString('pem')}\n` };
}

/** Creates a key pair for signing service-account tokens. */
export function createTokenKeys(): { privateKey: string; publicKey: string } {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  return {
    privateKey: privateKey.export({ type: 'pkcs1', format: 'pem' }).toString(),
    publicKey: publicKey.export({ type: 'spki', format: 'pem' }).toString(),
  };
}
