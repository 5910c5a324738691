import { startServer } from '../../common/http/server.ts';
import { createAuthenticator } from '../../operator/src/api/auth/authenticator.ts';
import { createGateWebhook } from '../../operator/src/api/gateWebhook.ts';
import { createJournalStoreApp } from '../../operator/src/api/journalStore.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { startStoredAgent } from './agentServers.ts';
import { type AllAnswers, ask, send } from './asking.ts';
import { commandAnswers } from './commandAnswers.ts';
import { isSince, type Release } from './release.ts';
import {
  ADMIT_REQUEST,
  agentRequests,
  executorRequests,
  GATE_REQUEST,
  JOURNAL_REQUESTS,
  LENDING_REQUEST,
  laterRequests,
  MASTER_READS,
  MASTER_WRITES,
  NODE_REQUESTS,
  PAST_USE_REQUEST,
  RECLAIM_REQUEST,
  RETURNS,
  relayRequests,
  TASKS,
  TIMED_REQUESTS,
  VIEW_REQUESTS,
} from './requests.ts';
import { type ServedCluster, serveStoredCluster } from './servedCluster.ts';

/** Put before the paths of a Mesos master and of a Mesos agent. */
export interface Prefixes {
  readonly master: '' | '/master';
  readonly agent: '' | '/slave(1)';
}

/** The responses of today's programs over the stored objects of a release. */
export async function answersOver(release: Release, prefixes: Prefixes): Promise<AllAnswers> {
  const cluster = await serveStoredCluster(release);
  const { clock, url } = cluster;
  const task = TASKS[release];
  const master = url + prefixes.master;
  const agent = await startStoredAgent(url, clock, task);
  try {
    const framework = await cluster.whileTimePasses(send(master, 'local', RETURNS[release]));
    // Offers are made and stand while the clock does.
    await clock.advance(1_000);
    const answers = {
      operator: {
        ...(await ask(url, undefined, relayRequests(task, clock.nowMs()))),
        ...(await ask(url, 'local', VIEW_REQUESTS)),
      },
      master: await ask(master, 'local', MASTER_READS),
      agent: {
        ...(await ask(agent.nodeUrl, undefined, NODE_REQUESTS)),
        ...(await ask(agent.mesosUrl + prefixes.agent, 'local', agentRequests(task))),
        ...(await ask(agent.executorUrl + prefixes.agent, undefined, executorRequests(task))),
      },
    };
    const later = isSince(release, 'd61e1363') ? await laterAnswers(cluster, release) : {};
    const written = await cluster.whileTimePasses(ask(master, 'local', MASTER_WRITES));
    await framework.body?.cancel();
    return {
      ...answers,
      ...later,
      operator: { ...answers.operator, ...later['operator'] },
      master: { ...answers.master, ...written },
    };
  } finally {
    await agent.stop();
    await cluster.stop();
  }
}

/** Responses of the routes and programs that exist since d61e1363. */
async function laterAnswers(cluster: ServedCluster, release: Release): Promise<AllAnswers> {
  const { url, journal, clock } = cluster;
  const tools = { clock, log: silentLog };
  const app = createJournalStoreApp({
    ...tools,
    journal,
    authenticator: createAuthenticator({
      bearer: { check: async (name) => ({ kind: 'principal', principal: { name, groups: [] } }) },
    }),
    client: 'local',
  });
  const loopback = { ...tools, host: '127.0.0.1', port: 0 };
  const store = await startServer({ ...loopback, app });
  const webhook = await startServer({ ...loopback, app: createGateWebhook(silentLog) });
  const hasGuests = isSince(release, '8c42a8d9');
  const timed = [
    ...TIMED_REQUESTS,
    ...(hasGuests ? [RECLAIM_REQUEST] : []),
    ...(isSince(release, '12068233') ? [ADMIT_REQUEST] : []),
    ...(isSince(release, '11a7ca72d') ? [PAST_USE_REQUEST] : []),
  ];
  try {
    return {
      operator: {
        ...(await ask(url, undefined, [LENDING_REQUEST])),
        ...(await ask(url, 'local', laterRequests(TASKS[release]))),
        ...(await cluster.whileTimePasses(ask(url, 'local', timed))),
      },
      journal: await ask(`http://127.0.0.1:${store.port}`, 'local', JOURNAL_REQUESTS),
      webhook: await ask(
        `http://127.0.0.1:${webhook.port}`,
        undefined,
        hasGuests ? [GATE_REQUEST] : [],
      ),
      mezzo: await commandAnswers(cluster, release),
    };
  } finally {
    await cluster.whileTimePasses(Promise.all([store.close(100), webhook.close(100)]));
  }
}
