import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { DEFAULT_SHARING } from '../../common/model/sharing.ts';
import type { Journal } from '../../common/ports/journal.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { createSqlJournal } from '../../operator/src/journal/store/sqlJournal.ts';
import type { ConfigChanges } from '../support/testOperator.ts';
import { serveOperator } from '../support/wholeOperator.ts';
import { isSince, type Release, storedObjects, writeStoredJournal } from './release.ts';
import { openStoredCluster, type StoredCluster } from './storedCluster.ts';
import { afterUpgradeSteps } from './upgradeSteps.ts';

export interface ServedCluster extends StoredCluster {
  /** Address of the operator's HTTP API. */
  readonly url: string;
  /** A copy of the release's journal; empty if the release had none. */
  readonly journal: Journal;
  /** Advances the simulated clock until a request over a real socket is answered. */
  whileTimePasses<T>(work: Promise<T>): Promise<T>;
}

const sharing = { ...DEFAULT_SHARING, reclaim: 'FairShare' } as const;

/** The settings of the operator that stored the objects, where they were not those of the tests. */
const SETTINGS: Partial<Record<Release, ConfigChanges>> = {
  '12068233': { sharing },
  '11a7ca72d': { sharing },
  '7d3f41466': { sharing, frameworks: { defaultNamespace: 'default' } },
  '3f15454a6': { sharing, frameworks: { defaultNamespace: 'default' } },
};

/** Today's operator over the objects and the journal of a release, with its HTTP API on loopback. */
export async function serveStoredCluster(
  release: Release,
  objects?: readonly KubeObject[],
): Promise<ServedCluster> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-compat-'));
  const path = join(folder, 'journal.db');
  if (isSince(release, 'd61e1363')) await writeStoredJournal(release, path);
  const journal = createSqlJournal({ kind: 'file', path });
  const cluster = await openStoredCluster(
    objects ?? afterUpgradeSteps(release, await storedObjects(release)),
    journal,
    SETTINGS[release],
  );
  const { clock, operator } = cluster;
  // `mezzo` sends no token to an operator on its own machine.
  const server = await serveOperator(operator, clock, { journal, anonymousPrincipal: 'local' });

  async function whileTimePasses<T>(work: Promise<T>): Promise<T> {
    const done = new AbortController();
    const finish = (): void => done.abort();
    work.then(finish, finish);
    while (!done.signal.aborted) {
      await clock.advance(50);
      await wait(5);
    }
    return work;
  }

  return {
    ...cluster,
    url: `http://127.0.0.1:${server.port}`,
    journal,
    whileTimePasses,
    async stop() {
      await whileTimePasses(server.close(100));
      await cluster.stop();
      await journal.close();
      await rm(folder, { recursive: true });
    },
  };
}
