import { expectEqual, expectThat, Mismatch, Unsuited } from '../mismatch.ts';
import { ask } from '../operatorClient.ts';
import { askAgain, type Context, type Rule } from '../rule.ts';
import { type Offer, type Session, task, uniqueId } from '../session.ts';
import type { Json } from '../wire/protobuf.ts';
import { machineOf, withWindow } from './maintenance.ts';
import { listOf } from './reads.ts';

/** Counts the tasks of all frameworks on an agent. */
async function tasksOn(c: Context, agent: string): Promise<number> {
  const { tasks } = (await ask(c, 'GET_TASKS'))['get_tasks'] as Json;
  return listOf(tasks).filter((listedTask) => (listedTask['agent_id'] as Json)['value'] === agent)
    .length;
}

/**
 * Number of attempts to find an agent without tasks. Tasks of the previous rule may still be
 * stopping.
 */
const TRIES = 10;

/**
 * Returns an offer from an agent without tasks, because these rules can stop everything on the
 * agent.
 */
async function idleOffer(c: Context, session: Session): Promise<Offer> {
  const offers = [await session.offer()];
  for (let turn = 0; turn < TRIES; turn += 1) {
    await session.collect(1_000);
    offers.push(...session.offers.splice(0));
    for (const offer of offers) if ((await tasksOn(c, offer.agent_id.value)) === 0) return offer;
  }
  throw new Unsuited('every agent that is offered runs tasks, which this rule would end');
}

async function agentOf(c: Context, offer: Offer): Promise<Json> {
  const { agents } = (await ask(c, 'GET_AGENTS'))['get_agents'] as Json;
  const found = listOf(agents).find(
    (listedAgent) =>
      ((listedAgent['agent_info'] as Json)['id'] as Json)['value'] === offer.agent_id.value,
  );
  expectThat(`${offer.agent_id.value} among the agents`, found !== undefined, agents);
  return found;
}

const ofAgent =
  (offer: Offer) =>
  (candidate: Offer): boolean =>
    candidate.agent_id.value === offer.agent_id.value;

/**
 * Sends a call that deactivates the agent, and reactivates the agent afterwards even if the body
 * throws.
 */
async function closed(
  c: Context,
  offer: Offer,
  type: 'DEACTIVATE_AGENT' | 'DRAIN_AGENT',
  body: () => Promise<void>,
): Promise<void> {
  const { agent_id } = offer;
  const reopen = (): Promise<Json> => ask(c, 'REACTIVATE_AGENT', { agent_id });
  await ask(c, type, { agent_id });
  try {
    await body();
  } catch (error) {
    // An agent cannot be reactivated while it is still draining.
    for (let turn = 0; turn < 20; turn += 1) {
      const isOpen = await reopen().then(
        () => true,
        () => false,
      );
      if (isOpen) break;
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
    throw error;
  }
  await reopen();
}

const UNKNOWN_AGENT = [
  ['DRAIN_AGENT', 400],
  ['DEACTIVATE_AGENT', 400],
  ['REACTIVATE_AGENT', 400],
  ['MARK_AGENT_GONE', 404],
] as const;

/**
 * §2.12: calls that take an agent out of service, and how they affect frameworks that have offers
 * or tasks on that agent.
 */
export const AGENT_CALL_RULES: readonly Rule[] = [
  ...UNKNOWN_AGENT.map(
    ([type, status]): Rule => ({
      id: `2.13/${type.toLowerCase().replaceAll('_', '-')}-unknown`,
      title: `${type} of an unknown agent is refused with ${status}`,
      wires: ['json'],
      async run(c) {
        await ask(c, type, { agent_id: { value: uniqueId('nowhere') } }, status);
      },
    }),
  ),
  {
    id: '2.13/reactivate-active',
    title: 'REACTIVATE_AGENT of an agent that is active is refused with 400',
    wires: ['json'],
    offers: true,
    async run(c) {
      const { agent_id } = await (await c.subscribe()).offer();
      await ask(c, 'REACTIVATE_AGENT', { agent_id }, 400);
    },
  },
  {
    id: '2.13/deactivate-agent',
    title:
      'DEACTIVATE_AGENT rescinds the offers of the agent and keeps its tasks; REACTIVATE_AGENT resumes offers',
    wires: ['json'],
    offers: true,
    async run(c) {
      const session = await c.subscribe();
      const { id, offer: first } = await session.runOne('stays');
      const offer = await session.offer({ cpus: 0.1 }, 20_000, ofAgent(first));
      await closed(c, offer, 'DEACTIVATE_AGENT', async () => {
        await session.next(
          'RESCIND',
          (received) => received.rescind?.offer_id.value === offer.id.value,
        );
        await askAgain(async () =>
          expectEqual('deactivated', (await agentOf(c, offer))['deactivated'], true),
        );
        await session.noOffer(2_000, ofAgent(offer));
        await session.ok('RECONCILE', { tasks: [{ task_id: { value: id } }] });
        expectEqual('state', (await session.update(id)).state, 'TASK_RUNNING');
      });
      await session.offer({ cpus: 0.1 }, 20_000, ofAgent(offer));
    },
  },
  {
    id: '2.13/drain-agent',
    title:
      'DRAIN_AGENT stops the tasks of the agent with a draining reason; REACTIVATE_AGENT resumes offers once it is drained',
    wires: ['json'],
    offers: true,
    everywhere: true,
    async run(c) {
      const session = await c.subscribe();
      const offer = await idleOffer(c, session);
      const id = uniqueId('drained');
      await session.launch(offer, task(id, offer));
      await session.follow(id, 'TASK_RUNNING');
      await closed(c, offer, 'DRAIN_AGENT', async () => {
        const last = (await session.follow(id, 'TASK_KILLED')).at(-1);
        expectEqual('reason', last?.reason, 'REASON_AGENT_DRAINING');
        await eventually(c, async () => {
          const { drain_info } = await agentOf(c, offer);
          expectEqual('drain state', (drain_info as Json | undefined)?.['state'], 'DRAINED');
        });
        await session.noOffer(1_000, ofAgent(offer));
      });
      await session.offer({ cpus: 0.1 }, 20_000, ofAgent(offer));
    },
  },
  {
    id: '2.13/start-maintenance-unscheduled',
    title: 'START_MAINTENANCE of a machine that is in no schedule is refused with 400',
    wires: ['json'],
    offers: true,
    everywhere: true,
    async run(c) {
      const offer = await (await c.subscribe()).offer();
      await ask(c, 'START_MAINTENANCE', { machines: [machineOf(offer)] }, 400);
    },
  },
  {
    id: '2.13/stop-maintenance-up',
    title: 'STOP_MAINTENANCE of a machine that is not down is refused with 400',
    wires: ['json'],
    offers: true,
    everywhere: true,
    async run(c) {
      const offer = await (await c.subscribe()).offer();
      await withWindow(c, offer, () =>
        ask(c, 'STOP_MAINTENANCE', { machines: [machineOf(offer)] }, 400),
      );
    },
  },
  {
    id: '2.13/machine-down',
    title:
      'START_MAINTENANCE takes a machine down with its offers, and STOP_MAINTENANCE brings it back out of the schedule',
    wires: ['json'],
    offers: true,
    everywhere: true,
    async run(c) {
      const session = await c.subscribe();
      const offer = await idleOffer(c, session);
      const machines = [machineOf(offer)];
      await withWindow(c, offer, async () => {
        await ask(c, 'START_MAINTENANCE', { machines });
        try {
          await eventually(c, async () => {
            const reply = (await ask(c, 'GET_MAINTENANCE_STATUS'))['get_maintenance_status'];
            const down = listOf(((reply as Json)['status'] as Json)['down_machines']);
            const names = down.map((downMachine) => downMachine['hostname']);
            expectThat(`${offer.hostname} to be down`, names.includes(offer.hostname), names);
          });
          await session.next(
            'RESCIND',
            (received) => received.rescind?.offer_id.value === offer.id.value,
          );
          await session.collect(500);
          for (const late of session.offers.filter(ofAgent(offer)))
            throw new Mismatch('no offer of a machine that is down', JSON.stringify(late.id));
        } finally {
          await ask(c, 'STOP_MAINTENANCE', { machines });
        }
      });
      await session.offer({ cpus: 0.1 }, 20_000, ofAgent(offer));
    },
  },
  {
    id: '2.13/set-logging-level',
    title:
      'SET_LOGGING_LEVEL is answered 200, and GET_LOGGING_LEVEL reports that level for the given duration',
    wires: ['json'],
    async run(c) {
      const level = async (): Promise<unknown> =>
        ((await ask(c, 'GET_LOGGING_LEVEL'))['get_logging_level'] as Json)['level'] ?? 0;
      const before = await level();
      await ask(c, 'SET_LOGGING_LEVEL', { level: 1, duration: { nanoseconds: 2e9 } });
      expectEqual('level', await level(), 1);
      await eventually(c, async () => expectEqual('level', await level(), before));
    },
  },
];

/** Retries a check until it passes or time runs out. */
async function eventually(c: Context, question: () => Promise<void>): Promise<void> {
  const lastTurn = 60 * (c.target.patience ?? 1);
  for (let turn = 0; ; turn += 1) {
    try {
      await question();
      return;
    } catch (error) {
      if (turn >= lastTurn || error instanceof Unsuited) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, 250));
  }
}
