import { expect, test } from '@jest/globals';
import { readParameters } from './postgresParameters.ts';
import { protectionsOf, tlsWarningOf } from './postgresTls.ts';

const URL = 'postgres://mezzo@db/mezzo';

test.each([
  { query: '', tries: ['encrypted', 'plain'] },
  { query: 'sslmode=disable', tries: ['plain'] },
  { query: 'sslmode=no-verify', tries: ['encrypted'] },
  { query: 'sslmode=prefer', tries: ['encrypted', 'plain'], warns: true },
  { query: 'sslmode=require', tries: ['encrypted'], warns: true },
  { query: '', PGSSLMODE: 'require', tries: ['encrypted'], warns: true },
  { query: 'sslmode=prefer&sslrootcert=ca', tries: ['issuer'], warns: true },
  { query: 'sslmode=verify-ca&sslrootcert=ca', tries: ['issuer'], warns: true },
  { query: 'sslmode=verify-ca', tries: ['full'] },
  { query: 'sslmode=verify-full', PGSSLMODE: 'disable', tries: ['full'] },
  { query: 'sslmode=verify_full', tries: ['full'] },
  { query: 'sslmode=require&sslrootcert=system', tries: ['full'] },
  { query: 'sslrootcert=ca', tries: ['full'] },
  { query: 'ssl=true', tries: ['full'] },
  { query: 'ssl=false', tries: ['encrypted', 'plain'] },
  { query: 'ssl=require', tries: ['encrypted'] },
  { query: 'ssl=require', PGSSLMODE: 'verify-full', tries: ['full'] },
  { query: 'ssl=verify-full', tries: ['full'] },
  { query: 'sslmode=prefer&ssl=true', tries: ['encrypted'], warns: true },
  { query: 'requiressl=1', PGSSLMODE: 'verify-full', tries: ['full'] },
  { query: 'channel_binding=require', tries: ['encrypted'] },
  { query: 'ssl_min_protocol_version=TLSv1.3', tries: ['encrypted'] },
])(
  'the parameters "$query" try $tries, with a warning: $warns',
  ({ query, PGSSLMODE, tries, warns = false }) => {
    const url = `${URL}?${query}`;
    const parameters = readParameters(url, { PGSSLMODE });
    expect(parameters.ok && protectionsOf(parameters.value, false)).toEqual({
      ok: true,
      value: tries,
    });
    expect(tlsWarningOf({ kind: 'postgres', url }, { PGSSLMODE }) !== undefined).toBe(warns);
  },
);
