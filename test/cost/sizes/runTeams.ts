import type { QuotaObject } from '../../../common/schema/mezzoKinds.ts';
import { teamObjects } from '../../support/teamObjects.ts';
import type { Steps } from '../functionSteps.ts';
import { Cluster } from '../loads/cluster.ts';
import type { StepCounter } from '../stepCounter.ts';
import type { TeamsRun } from './measureTeams.ts';

/** In this time the operator refreshes each status of 300 teams once. */
const REST_MS = 30_000;
/** The time between two creations. In this time the operator writes a status and runs a cycle. */
const CREATION_MS = 10;

/** Starts an operator beside the objects of some teams, and then leaves it alone. */
export async function runTeams(teams: number, counter: StepCounter): Promise<TeamsRun> {
  const cluster = new Cluster({ cpusPerAgent: 8, teams: 0, agents: 8 });
  const { api, clock } = cluster;
  const kinds = teamObjects(teams);
  for (const [ref, objects] of kinds) for (const object of objects) api.create(ref, object);

  await counter.take();
  await cluster.startOperator();
  const arrival = await counter.take();
  // The first refresh corrects the figures of those that were written before the Reservations.
  await clock.advance(REST_MS);
  let writesAtRest = 0;
  api.onCommit(({ ref }) => {
    if (kinds.some(([kind]) => kind.plural === ref.plural)) writesAtRest += 1;
  });
  await counter.take();
  await clock.advance(REST_MS);
  const rest = await counter.take();

  const reasons: Record<string, number> = {};
  for (const [ref] of kinds)
    for (const { status } of api.all(ref) as Iterable<QuotaObject>) {
      const key = `${ref.kind} ${status?.conditions?.find(({ type }) => type === 'Ready')?.reason}`;
      reasons[key] = (reasons[key] ?? 0) + 1;
    }
  return { arrival, rest, reasons, writesAtRest, creation: await createTeams(teams, counter) };
}

/** Creates the objects beside a running operator, on the nodes of the benchmark `roles`. */
async function createTeams(teams: number, counter: StepCounter): Promise<Steps> {
  const cluster = new Cluster({ cpusPerAgent: 2, teams: 0, agents: 40 });
  await cluster.startOperator();
  await counter.take();
  for (const [ref, objects] of teamObjects(teams))
    for (const object of objects) {
      cluster.api.create(ref, object);
      await cluster.clock.advance(CREATION_MS);
    }
  return await counter.take();
}
