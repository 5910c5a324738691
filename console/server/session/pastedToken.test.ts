import { expect, test } from '@jest/globals';
import { pastedToken } from './pastedToken.ts';

const TOKEN = 'eyJh.bGc-i_O.iJS';
const CREDENTIAL = { kind: 'ExecCredential', spec: {}, status: { token: TOKEN } };
const PEM = '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----';

test.each([
  ` ${TOKEN}\n`,
  `"${TOKEN}"`,
  `Bearer ${TOKEN}`,
  `Authorization: Bearer ${TOKEN}`,
  `    token: ${TOKEN}`,
  `id-token: '${TOKEN}'`,
  JSON.stringify(CREDENTIAL),
  JSON.stringify(CREDENTIAL, null, 4),
])('extracts the token from the pasted text %j', (pasted) => {
  expect(pastedToken(pasted)).toBe(TOKEN);
});

test.each([PEM, btoa(PEM), `client-key-data: ${btoa(PEM)}`])(
  'rejects the certificate or key %j',
  (pasted) => {
    expect(() => pastedToken(pasted)).toThrow(/is a certificate .* `kubectl create token`/);
  },
);
