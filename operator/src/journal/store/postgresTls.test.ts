import { expect, test } from '@jest/globals';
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
])(
  'the parameters "$query" try $tries, with a warning if 0.1.0 verified more',
  ({ query, PGSSLMODE, tries, warns = false }) => {
    const url = `${URL}?${query}`;
    expect(protectionsOf(url, { PGSSLMODE })).toEqual(tries);
    expect(tlsWarningOf({ kind: 'postgres', url }, { PGSSLMODE }) !== undefined).toBe(warns);
  },
);
