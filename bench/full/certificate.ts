import { createSecureContext, setDefaultCACertificates } from 'node:tls';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';

const authority = await createAuthority('bench-ca');
const { key, certificate } = await issue(authority, { commonName: 'bench', hosts: ['127.0.0.1'] });

/** The API server and the operator both serve with this certificate. */
export const TLS = { key, cert: certificate, ca: authority.certificate };

/** Makes `fetch` trust the certificate, and returns a context with which sockets do. */
export function trustCertificate() {
  setDefaultCACertificates([TLS.ca]);
  return createSecureContext({ ca: TLS.ca });
}
