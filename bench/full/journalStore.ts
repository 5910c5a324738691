import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startServer } from '../../common/http/server.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { createAuthenticator } from '../../operator/src/api/auth/authenticator.ts';
import { createJournalStoreApp } from '../../operator/src/api/journalStore.ts';
import { createThreadJournal } from '../../operator/src/journal/store/threadJournal.ts';
import { silentLog } from '../../test/support/frameworkHarness.ts';

const CLIENT = 'operator';

/**
 * Serves the journal from this process, as the chart does from a Pod of its own. Returns the flags that
 * send an operator there. The token is the caller's name.
 */
export async function startJournalStore(folder: string, run: number) {
  const tools = { clock: createSystemClock(), log: silentLog };
  const journal = createThreadJournal({ kind: 'file', path: join(folder, `journal-${run}.db`) });
  const authenticator = createAuthenticator({
    bearer: { check: async (name) => ({ kind: 'principal', principal: { name, groups: [] } }) },
  });
  const app = createJournalStoreApp({ ...tools, journal, authenticator, client: CLIENT });
  const server = await startServer({ ...tools, app, host: '127.0.0.1', port: 0 });
  const tokenFile = join(folder, 'journal-token');
  writeFileSync(tokenFile, CLIENT);
  return {
    flags: { journal: `http://127.0.0.1:${server.port}`, 'journal-token-file': tokenFile },
    close: () => server.close(0).then(() => journal.close()),
  };
}
