import { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { API_VERSION, QUOTAS, RESERVATIONS, ROLES } from '../../common/schema/mezzoKinds.ts';
import { adminAccess, apiCall, createAll } from '../../local-cluster/apiProbe.ts';
import { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { teamObjects } from '../../test/support/teamObjects.ts';
import { report } from '../harness.ts';
import { round } from '../statistics.ts';
import type { ApiConnection } from './benchPods.ts';
import { readCpu } from './cpuClock.ts';
import { REST_MS, readRequests, writesIn } from './operatorRequests.ts';
import { QUIET_NODES } from './quietNodes.ts';
import { startBundledOperator } from './taskLegs.ts';
import { untilNone } from './until.ts';

const NODES = 40;
const [FEW, MANY] = [100, 1_000];
/** In this time the operator refreshes each status of `MANY` teams at least once. */
const IDLE_MS = 100_000;
const KINDS = [ROLES, QUOTAS, RESERVATIONS];

interface Run {
  readonly all: OperatorCluster;
  readonly connection: ApiConnection;
}

/** Times the creation of a Role, a Quota and a Reservation for each team, and then the idle operator. */
export async function measureRoles() {
  report(`roles: starts a cluster with ${NODES} nodes, and warms up`);
  const all = await OperatorCluster.start({ chart: true, fakeNodes: NODES, ...QUIET_NODES });
  const connection = { access: adminAccess(all.cluster), agent: new Agent({ keepAlive: true }) };
  const run = { all, connection };
  try {
    const { metricsUrl } = await startBundledOperator(all, ['--lease-seconds=60']);
    await createTeams(run, FEW);
    await deleteTeams(run);
    const few = await createTeams(run, FEW);
    await deleteTeams(run);
    const many = await createTeams(run, MANY);
    const settling = await roundAtRest(run, metricsUrl);
    const idle = await roundAtRest(run, metricsUrl);
    return {
      few,
      many,
      ratioSeconds: round(many.seconds / few.seconds),
      ratioOperator: round(many.operatorSeconds / few.operatorSeconds),
      settling,
      idle,
    };
  } finally {
    connection.agent.destroy();
    await all.stop();
  }
}

async function timed({ all }: Run, work: () => Promise<void>) {
  const usedMs = () => readCpu(all.cluster.dir)['operator'] ?? Number.NaN;
  const [startMs, beforeMs] = [performance.now(), usedMs()];
  await work();
  return {
    seconds: round((performance.now() - startMs) / 1000),
    operatorSeconds: round((usedMs() - beforeMs) / 1000),
  };
}

/** Leaves the operator alone for one round of refreshes. */
async function roundAtRest(run: Run, metricsUrl: string) {
  const before = writesIn(await readRequests(metricsUrl));
  const { seconds, operatorSeconds } = await timed(run, () => sleep(IDLE_MS));
  const writes = writesIn(await readRequests(metricsUrl)) - before;
  return { percent: round((100 * operatorSeconds) / seconds), writes };
}

const pathOf = ({ plural }: ResourceRef): string => `/apis/${API_VERSION}/${plural}`;

/** Creates one object after the other, as `kubectl apply` does, and waits until each has a status. */
function createTeams(run: Run, teams: number) {
  report(`roles: creates ${teams} teams`);
  const { connection } = run;
  return timed(run, async () => {
    for (const [ref, objects] of teamObjects(teams))
      await createAll(connection.access, pathOf(ref), objects, 1);
    for (const ref of KINDS)
      await untilNone(`roles: ${ref.plural}`, () => firstWithoutStatus(connection, ref));
  });
}

async function deleteTeams({ all }: Run): Promise<void> {
  for (const ref of KINDS.toReversed()) await all.cluster.kubectl(['delete', '--raw', pathOf(ref)]);
  await sleep(REST_MS);
}

interface Listed {
  readonly items: readonly { metadata: { name: string }; status?: object }[];
}

async function firstWithoutStatus({ access, agent }: ApiConnection, ref: ResourceRef) {
  const { status, body } = await apiCall(access, { path: pathOf(ref), agent });
  if (status !== 200) throw new Error(`GET ${pathOf(ref)} answered ${status}`);
  return (JSON.parse(body) as Listed).items.find((item) => !item.status)?.metadata.name;
}
