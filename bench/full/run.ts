import { setTimeout as sleep } from 'node:timers/promises';
import { WHAT_IF_ADMIT_PATH } from '../../common/schema/http/whatIf.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { freePorts } from '../../local-cluster/support/freePorts.ts';
import { MEZZO_KINDS } from '../../test/support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { report } from '../harness.ts';
import { round } from '../statistics.ts';
import { ApiFront } from './apiFront.ts';
import type { Sample, Window } from './figures.ts';
import { agentName } from './fullCluster.ts';
import { startJournalStore } from './journalStore.ts';
import { Load, ROUND_MS } from './load.ts';
import { type OperatorPlace, OperatorProcess, RETENTION_MS } from './operatorProcess.ts';
import { seed } from './seed.ts';

export interface Size extends Pick<OperatorPlace, 'folder' | 'heapMb' | 'overload'> {
  readonly agents: number;
  readonly pools: number;
  readonly changes: number;
  readonly rounds: number;
  readonly profile: string | undefined;
  readonly skipRestart: boolean;
  readonly journalApart: boolean;
  readonly bare: boolean;
  readonly mesosReads: boolean;
  /** If set, the run begins without a console. */
  readonly feed: boolean;
}

export type Run = Awaited<ReturnType<typeof startUnderLoad>>;

const START_PATIENCE_MS = 600_000;
/** After this time a run notes a fault and goes on, so that an overloaded operator has figures. */
export const PATIENCE_MS = 30_000;
const CONNECT_PATIENCE_MS = 90_000;
/** Time for the first offers to the frameworks, and for the feed's snapshot. */
const GREETING_MS_PER_AGENT = 1;
const POLL_MS = 250;

/** Seeds a cluster, starts the operator, and warms it up under the load. */
export async function startUnderLoad(size: Size) {
  const { agents } = size;
  const step = (what: string) =>
    report(`${round(process.uptime(), 0)} s, ${agents} agents: ${what}`);
  step('seeding');
  const api = new FakeApiServer({ clock: createSystemClock(), kinds: MEZZO_KINDS });
  const seeded = seed(api, agents, size.pools);
  const front = new ApiFront(api);
  const [port = 0] = await freePorts(1);
  const store = size.journalApart ? await startJournalStore(size.folder, port) : undefined;
  const place = { ...size, server: await front.listen(), port, journalFlags: store?.flags };
  const load = new Load(api, seeded, place.port);
  for (let at = 0; at < agents; at += 1) load.heartbeat(agentName(at));
  step('starting the operator');
  const operator = new OperatorProcess(place);
  await untilLeading(load);
  step('warming up');
  load.connectAgents();
  await until(
    'a report of every agent',
    load,
    () => load.connected.size === agents,
    CONNECT_PATIENCE_MS,
  );
  step('all agents have reported');
  if (!size.bare) await load.connectFrameworks();
  if (!size.bare && !size.feed) load.connectConsole();
  await sleep(agents * GREETING_MS_PER_AGENT);
  load.startChanges(size.changes);
  if (!size.bare) load.startJobs(size.changes);
  if (!size.bare && !size.mesosReads) load.startRounds();
  await sleep(RETENTION_MS);
  const hasSnapshot = () => size.feed || load.feedDelay.hasBegun;
  const isSteady = () => size.bare || (hasSnapshot() && load.tasks.isAdmitting);
  await until("the feed's snapshot and the release of dead Pods", load, isSteady);
  step('measuring');
  return { size, front, store, place, load, operator, step };
}

/** Returns the seconds until `isDone`. If that takes too long, notes a fault instead. */
export async function until(
  what: string,
  { faults }: Load,
  isDone: () => boolean,
  patienceMs = PATIENCE_MS,
) {
  const fromMs = performance.now();
  for (; !isDone(); await sleep(POLL_MS)) {
    if (performance.now() - fromMs < patienceMs) continue;
    faults.add(`timed out waiting for ${what}`);
    return undefined;
  }
  return round((performance.now() - fromMs) / 1000, 0);
}

/** Waits until the operator leads and has reconciled every object once. */
export async function untilLeading(load: Load): Promise<void> {
  const ask = () =>
    load.text(WHAT_IF_ADMIT_PATH, { method: 'POST', body: '{"namespace":"mezzo-system"}' });
  for (const endMs = performance.now() + START_PATIENCE_MS; ; await sleep(POLL_MS)) {
    try {
      await ask();
      return;
    } catch (error) {
      if (performance.now() > endMs || /: 400/.test(String(error))) throw error;
    }
  }
}

export async function sampleRounds({ size, operator, front, load }: Run): Promise<Window> {
  const sample = async (): Promise<Sample> => {
    const reading = await operator.ask('read');
    const { user, system } = process.cpuUsage();
    const own = { atMs: performance.now(), ownProcessorMs: (user + system) / 1000 };
    return { ...reading, writes: { ...front.writes }, ...load.counts, ...own };
  };
  const before = await sample();
  await sleep(size.rounds * ROUND_MS);
  return [before, await sample()];
}

/** Weighs the operator's heap and stops it. Heartbeats go on until `endRun`. */
export async function stopOperator({ operator, load, step }: Run) {
  const warnings = operator.stopCountingWarnings();
  load.stopChanges();
  load.stopReports();
  const faults = [...load.faults];
  const liveHeapMb = round(await operator.ask('liveHeapMb'), 1);
  await operator.stop();
  step('stopped');
  return { liveHeapMb, warnings, faults };
}

export function endRun({ load, front, store }: Run): void {
  void store?.close();
  load.stop();
  front.close();
}
