import { expect, test } from '@jest/globals';
import { authenticationFault } from './postgresAuthentication.ts';

// No real server sends these sequences; one that does not know the password would.
const BEGUN = new Set(['authenticationSASL', 'authenticationSASLContinue']);

test.each([
  ['ends SCRAM without its proof', BEGUN, { name: 'authenticationOk' }],
  ['is ready without its proof', BEGUN, { name: 'readyForQuery' }],
  ['is ready without any authentication', new Set<string>(), { name: 'readyForQuery' }],
  ['asks for the password during SCRAM', BEGUN, { name: 'authenticationCleartextPassword' }],
])('a server that %s is refused', (_what, earlier, message) => {
  for (const settings of [{ channel_binding: 'require' }, { require_auth: 'scram-sha-256' }])
    expect(authenticationFault(settings, earlier, message)).toContain('is not met');
  expect(authenticationFault({}, earlier, message)).toBeUndefined();
});

test('SCRAM without channel binding meets require_auth, but not channel_binding', () => {
  const request = { name: 'authenticationSASL', mechanisms: ['SCRAM-SHA-256'] };
  const faults = [{ require_auth: 'scram-sha-256' }, { channel_binding: 'require' }].map(
    (settings) => authenticationFault(settings, new Set(), request),
  );
  expect(faults).toEqual([undefined, expect.stringContaining('without channel binding')]);
});
