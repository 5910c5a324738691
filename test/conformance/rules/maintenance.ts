import { expectEqual, expectThat } from '../mismatch.ts';
import { ask } from '../operatorClient.ts';
import { askAgain, type Context, type Rule } from '../rule.ts';
import type { Event, InverseOffer, Offer, Session } from '../session.ts';
import type { Json } from '../wire/protobuf.ts';
import { listOf } from './reads.ts';

const HOUR_NS = 3_600_000_000_000;

async function scheduleOf(c: Context): Promise<readonly Json[]> {
  const reply = (await ask(c, 'GET_MAINTENANCE_SCHEDULE'))['get_maintenance_schedule'] as Json;
  return listOf((reply['schedule'] as Json | undefined)?.['windows']);
}

export const machineOf = ({ hostname, url }: Offer): Json => ({
  hostname,
  ip: url?.address?.ip,
});

const putSchedule = (c: Context, windows: readonly Json[], expected = 200): Promise<Json> =>
  ask(c, 'UPDATE_MAINTENANCE_SCHEDULE', { schedule: { windows } }, expected);

/** Returns a one-hour maintenance window that starts tomorrow. */
const tomorrow = (machines: readonly Json[]): Json => ({
  machine_ids: machines,
  unavailability: {
    start: { nanoseconds: Date.now() * 1_000_000 + 24 * HOUR_NS },
    duration: { nanoseconds: HOUR_NS },
  },
});

/**
 * Adds a maintenance window that starts tomorrow to the schedule of the offer's agent. Restores the
 * schedule afterwards.
 */
export async function withWindow(
  c: Context,
  offer: Offer,
  body: (unschedule: () => Promise<void>) => Promise<unknown>,
): Promise<void> {
  const before = await scheduleOf(c);
  await putSchedule(c, [...before, tomorrow([machineOf(offer)])]);
  try {
    await body(async () => {
      await putSchedule(c, before);
    });
  } finally {
    await putSchedule(c, before);
  }
}

const inverseOffersOf = (event: Event): readonly InverseOffer[] =>
  event.inverse_offers?.inverse_offers ?? [];

async function inverseOffer(session: Session, agent: string): Promise<InverseOffer> {
  const isMine = (candidate: InverseOffer): boolean => candidate.agent_id?.value === agent;
  const event = await session.next(`INVERSE_OFFERS for ${agent}`, (received) =>
    inverseOffersOf(received).some(isMine),
  );
  return inverseOffersOf(event).find(isMine) as InverseOffer;
}

/** Returns a framework's answer to an inverse offer, as GET_MAINTENANCE_STATUS reports it. */
async function answerOf(c: Context, framework: string): Promise<unknown> {
  const reply = (await ask(c, 'GET_MAINTENANCE_STATUS'))['get_maintenance_status'] as Json;
  const machines = listOf((reply['status'] as Json)['draining_machines']);
  const statuses = machines.flatMap((drainingMachine) => listOf(drainingMachine['statuses']));
  const mine = statuses.find(
    (offerStatus) => (offerStatus['framework_id'] as Json)['value'] === framework,
  );
  return mine?.['status'];
}

const BAD_WINDOWS: readonly (readonly [string, string, (machine: Json) => readonly Json[]])[] = [
  ['empty-window', 'a window without machines', () => [tomorrow([])]],
  ['nameless', 'a machine without host name and address', () => [tomorrow([{}])]],
  ['twice', 'a machine in two windows', (machine) => [tomorrow([machine]), tomorrow([machine])]],
];

/**
 * §1.4, §1.5 and §2.12: how frameworks are notified of maintenance. The caller needs permission to
 * schedule maintenance.
 */
export const MAINTENANCE_RULES: readonly Rule[] = [
  ...BAD_WINDOWS.map(
    ([name, what, windows]): Rule => ({
      id: `2.13/schedule-${name}`,
      title: `a maintenance schedule with ${what} is refused with 400, and the old one stays`,
      wires: ['json'],
      offers: true,
      everywhere: true,
      async run(c) {
        const offer = await (await c.subscribe()).offer();
        const before = await scheduleOf(c);
        await putSchedule(c, [...before, ...windows(machineOf(offer))], 400);
        expectEqual('schedule', await scheduleOf(c), before);
      },
    }),
  ),
  {
    id: '1.5/inverse-offer',
    title:
      'a framework with a task on an agent scheduled for maintenance gets an inverse offer, which is rescinded when the schedule changes',
    offers: true,
    everywhere: true,
    async run(c) {
      const session = await c.subscribe();
      const { offer } = await session.runOne('moves');
      await withWindow(c, offer, async (unschedule) => {
        const inverse = await inverseOffer(session, offer.agent_id.value);
        expectEqual('framework_id', inverse.framework_id.value, session.frameworkId);
        expectThat('a start', inverse.unavailability.start.nanoseconds > 0, inverse);
        expectEqual('duration', Number(inverse.unavailability.duration?.nanoseconds), HOUR_NS);
        expectEqual('resources', (inverse.resources ?? []).length, 0);
        await unschedule();
        await session.next(
          'RESCIND_INVERSE_OFFER',
          (event) => event.rescind_inverse_offer?.inverse_offer_id.value === inverse.id.value,
        );
      });
    },
  },
  {
    id: '1.5/unavailability',
    title:
      'offers of an agent scheduled for maintenance are rescinded, and later offers announce the unavailability',
    offers: true,
    everywhere: true,
    async run(c) {
      const session = await c.subscribe();
      const offer = await session.offer();
      await withWindow(c, offer, async () => {
        await session.next(
          `RESCIND of ${offer.id.value}`,
          (event) => event.rescind?.offer_id.value === offer.id.value,
        );
        const later = await session.offer(
          { cpus: 0.1 },
          20_000,
          (candidate) =>
            candidate.agent_id.value === offer.agent_id.value &&
            candidate.id.value !== offer.id.value,
        );
        const start = Number(later.unavailability?.start.nanoseconds);
        expectThat('an unavailability with a start', start > 0, later);
      });
    },
  },
  ...(['ACCEPT', 'DECLINE'] as const).map(
    (answer): Rule => ({
      id: `1.4/${answer.toLowerCase()}-inverse-offers-recorded`,
      title: `${answer}_INVERSE_OFFERS is recorded in the maintenance status, and nothing is stopped`,
      offers: true,
      everywhere: true,
      async run(c) {
        const session = await c.subscribe();
        const { id, offer } = await session.runOne('asked');
        await withWindow(c, offer, async () => {
          const inverse = await inverseOffer(session, offer.agent_id.value);
          await session.ok(`${answer}_INVERSE_OFFERS`, { inverse_offer_ids: [inverse.id] });
          await askAgain(async () => {
            await session.collect();
            expectEqual('status', await answerOf(c, session.frameworkId), answer);
          });
          await session.ok('RECONCILE', { tasks: [{ task_id: { value: id } }] });
          expectEqual('state', (await session.update(id)).state, 'TASK_RUNNING');
        });
      },
    }),
  ),
];
