import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { importChronos } from '../../../cli/src/import/chronos.ts';
import { API_VERSION } from '../../../common/schema/apiGroup.ts';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import { until } from '../until.ts';
import type { HostMezzo } from './hostMezzo.ts';

const PATIENCE_MS = 5 * 60_000;
const DATA = gzipSync('hello');
const FILES: { readonly [path: string]: Buffer | string } = {
  '/data.gz': DATA,
  '/check': '#!/bin/sh\ngrep hello data && grep hello "$MESOS_SANDBOX/data" && touch written\n',
};
const MINIMUM = {
  apiVersion: 'v1',
  kind: 'LimitRange',
  metadata: { name: 'minimum' },
  spec: { limits: [{ type: 'Container', min: { cpu: '50m', memory: '16Mi' } }] },
};

const LENDER = {
  role: '*',
  tier: 'production',
  template: {
    image: BUSYBOX_IMAGE,
    command: ['sleep', '1d'],
    resources: { cpus: '1500m', mem: '16Mi' },
    killGraceSeconds: 1,
  },
};

const jobOf = (name: string, template: object, spec: object = {}) => ({
  apiVersion: API_VERSION,
  kind: 'AdhocJob',
  metadata: { name },
  spec: {
    role: '*',
    maxRetries: 0,
    template: { image: BUSYBOX_IMAGE, resources: { cpus: '200m', mem: '32Mi' }, ...template },
    ...spec,
  },
});

/** Jobs use the fetcher of frameworks, so they are tested on the cluster that has its image. */
export function fetchingJobsSuite(mezzo: HostMezzo): void {
  const server = createServer(({ url = '' }, response) => {
    response.writeHead(url in FILES ? 200 : 404).end(FILES[url]);
  });
  const urlOf = (name: string): string =>
    `http://${mezzo.hostAddress}:${(server.address() as AddressInfo).port}/${name}`;
  const files = (more: object = {}) => [
    { uri: urlOf('data.gz'), ...more },
    { uri: urlOf('check'), executable: true },
  ];
  const apply = (object: unknown) => mezzo.cluster.apply(JSON.stringify(object));
  const statusOf = (name: string) =>
    mezzo.cluster.kubectl(['get', 'aj', name, '-o', 'jsonpath={.status}']);
  const endOf = async (name: string): Promise<string> => {
    const hasEnded = async () =>
      /"result"|Pod(Invalid|Forbidden|NotBestEffort)/.test(await statusOf(name));
    await until(`the end of ${name}`, hasEnded, PATIENCE_MS);
    return statusOf(name);
  };
  const slow = (name: string, body: () => Promise<void>) => test(name, body, 2 * PATIENCE_MS);

  describe('jobs with fetched files', () => {
    beforeAll(async () => {
      await once(server.listen(0, mezzo.hostAddress), 'listening');
    });
    afterAll(async () => {
      server.close();
      await mezzo.cluster.kubectl(['delete', 'aj,sj,limitrange', '--all']);
      await mezzo.awaitNoTasks();
    }, PATIENCE_MS);

    slow('processes on lent CPU start beside their files', async () => {
      await apply({ ...jobOf('lender', {}), kind: 'ServiceJob', spec: LENDER });
      const checksum = `sha256:${createHash('sha256').update(DATA).digest('hex')}`;
      const processes = [{ name: 'check', shell: './check' }];
      await apply(
        jobOf('borrower', { fetch: files({ checksum }), processes }, { tier: 'revocable' }),
      );
      expect(await endOf('borrower')).toContain('"result":"Succeeded"');
    });

    slow("an imported command finds its files, under a LimitRange's minimum", async () => {
      await apply(MINIMUM);
      const job = { name: 'imported', command: './check', schedule: 'R1//PT1M', fetch: files() };
      await apply(importChronos(job, { role: '*', image: BUSYBOX_IMAGE }, new Date())[0]?.object);
      expect(await endOf('imported')).toContain('"result":"Succeeded"');
    });

    slow("the job's status says why a file was not fetched", async () => {
      await apply(jobOf('missing', { fetch: [{ uri: urlOf('gone') }] }));
      await apply(jobOf('packed', { fetch: [{ uri: urlOf('a.txz') }] }));
      expect(await endOf('missing')).toContain(`${urlOf('gone')}: answered 404`);
      expect(await endOf('packed')).toContain('spec.template.fetch[0].extract: unpacking');
    });
  });
}
