// @peculiar/x509 needs this polyfill while it loads.
import 'reflect-metadata';
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  subtle,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';
import type { Certified } from './isCurrent.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const AUTHORITY_NAME = 'CN=Mezzo CA';
const DAY_MS = 86_400_000;
export const AUTHORITY_VALID_MS = 3_650 * DAY_MS;
export const SERVER_VALID_MS = 365 * DAY_MS;
/** A client's clock may be behind by this much. */
const CLOCK_SKEW_MS = 3_600_000;

/**
 * Creates the certificate of a CA. With the key of an earlier one it is a renewal: name and key
 * stay, so a client's copy of the earlier certificate verifies every server until that copy expires.
 */
export async function issueAuthority(nowMs: number, key = newKey()): Promise<Certified> {
  const extensions = [
    new BasicConstraintsExtension(true, 0, true),
    new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
  ];
  const contents = { subject: AUTHORITY_NAME, extensions, validMs: AUTHORITY_VALID_MS };
  return await certify(key, key, { ...contents, nowMs });
}

/** False for a foreign CA: clients would reject the certificates that `issueServer` makes with it. */
export function canIssue({ certificate }: Certified): boolean {
  const { subject, publicKey } = new X509Certificate(certificate);
  return subject === AUTHORITY_NAME && publicKey.asymmetricKeyDetails?.namedCurve === 'prime256v1';
}

/** Creates a key, and a certificate for a server with these DNS names and IP addresses. */
export async function issueServer(
  authority: Certified,
  hosts: readonly string[],
  nowMs: number,
): Promise<Certified> {
  const names = hosts.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }) as const);
  const extensions = [
    new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
    new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth]),
    new SubjectAlternativeNameExtension(names),
  ];
  const contents = { subject: 'CN=Mezzo server', extensions, validMs: SERVER_VALID_MS };
  return await certify(newKey(), authority.key, { ...contents, nowMs });
}

const newKey = (): string =>
  generateKeyPairSync('ec', { namedCurve: ALGORITHM.namedCurve })
    .privateKey.export({ type: 'pkcs8', format: 'pem' })
    .toString();

const publicPartOf = (key: string) => createPublicKey(key).export({ type: 'spki', format: 'der' });

interface Contents {
  readonly subject: string;
  readonly extensions: readonly Extension[];
  readonly nowMs: number;
  readonly validMs: number;
}

async function certify(
  key: string,
  authorityKey: string,
  { subject, extensions, nowMs, validMs }: Contents,
): Promise<Certified> {
  const signer = createPrivateKey(authorityKey).export({ type: 'pkcs8', format: 'der' });
  const certificate = await X509CertificateGenerator.create({
    subject,
    issuer: AUTHORITY_NAME,
    extensions: [
      ...extensions,
      // Python refuses a chain without these two.
      await SubjectKeyIdentifierExtension.create(publicPartOf(key)),
      await AuthorityKeyIdentifierExtension.create(publicPartOf(authorityKey)),
    ],
    notBefore: new Date(nowMs - CLOCK_SKEW_MS),
    notAfter: new Date(nowMs + validMs),
    publicKey: publicPartOf(key),
    signingKey: await subtle.importKey('pkcs8', signer, ALGORITHM, false, ['sign']),
    signingAlgorithm: ALGORITHM,
  });
  return { key, certificate: `${certificate.toString('pem')}\n` };
}
