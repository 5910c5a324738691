import { expect, test } from '@jest/globals';
import { routesOf } from './postgresRoutes.ts';

const URL = 'postgres://mezzo@db/mezzo';

test.each([
  [
    'sslMode=verify-full',
    {},
    'unknown parameter sslMode; use the name that psql has for it (the most similar is sslmode)',
  ],
  ['connectionString=postgres://other', {}, 'unknown parameter connectionString'],
  ['password=a&secret', {}, 'unknown parameter after the password'],
  ['application_name=a?sslmode=require', {}, 'sslmode is not a parameter where it stands'],
  ['application_name=a#b&sslmode=require', {}, 'sslmode is not a parameter where it stands'],
  ['sslmode=require;channel_binding=require', {}, 'channel_binding is not a parameter where'],
  ['channel_binding=required', {}, 'use one of disable, prefer, require'],
  ['channel_binding=require&sslmode=disable', {}, 'needs TLS'],
  ['require_auth=md5,!password', {}, 'require_auth has a value that is not supported'],
  ['ssl=yes', {}, 'use sslmode instead'],
  ['sslcertmode=require', {}, 'sslcertmode has a value that is not supported'],
  ['sslmode=require&sslcrl=a', {}, 'no effect unless the certificate is verified'],
  ['sslsni=0', {}, 'add hostaddr'],
  ['hostaddr=10.0.0.1,10.0.0.2', {}, 'one IP address for each host'],
  ['host=/run/postgresql&requirepeer=postgres', {}, 'requirepeer is not supported'],
  ['min_protocol_version=3.2', {}, 'only version 3.0'],
  ['scram_server_key=secret', {}, 'give the password instead'],
  ['port=none', {}, 'invalid port'],
  ['', { PGGSSENCMODE: 'require' }, 'PGGSSENCMODE has a value that is not supported'],
  ['', { PGSERVICE: 'a' }, 'reads no service file'],
])('refuses "%s" with %j', (query, env, message) => {
  const routes = routesOf(`${URL}?${query}`, env);
  expect(routes).toEqual({ ok: false, refusal: expect.stringContaining(message) });
  expect(JSON.stringify(routes)).not.toContain('secret');
});

test.each([
  ['schema=public&pgbouncer=true&uselibpqcompat=true&&connect_timeout=3', {}, { host: 'db' }],
  ['dbname=other&target_session_attrs=read-write&requirepeer=a', {}, { database: 'mezzo' }],
  [
    'options=-csearch_path=a,b&statement_timeout=5',
    {},
    { options: '-csearch_path=a,b', statement_timeout: '5' },
  ],
  ['gssencmode=disable&channel_binding=', { PGGSSENCMODE: 'require', PGDATA: 'a' }, { host: 'db' }],
  ['host=/run/postgresql', { PGSSLROOTCERT: 'ca' }, { ssl: false }],
  ['hostaddr=10.0.0.1', {}, { host: '10.0.0.1', ssl: { host: 'db', servername: 'db' } }],
  ['sslnegotiation=direct', {}, { sslnegotiation: 'direct' }],
])('accepts "%s" with %j', (query, env, config) => {
  const routes = routesOf(`${URL}?${query}`, env);
  expect(routes.ok ? routes.value.hosts[0]?.[0] : routes).toMatchObject(config);
});
