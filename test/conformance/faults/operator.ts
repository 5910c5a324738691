import type { Json } from '../wire/protobuf.ts';
import { events, type Proof } from './fault.ts';

/** Rewrites the body of one type of operator API response. */
const reply = (type: string, change: (body: Json) => Json): Proof['fault'] => ({
  reply(body) {
    const field = type.toLowerCase();
    return body['type'] === type ? { ...body, [field]: change(body[field] as Json) } : body;
  },
});

/** §2.7, §2.8, §2.12 and §2.13: the operator API and maintenance. */
export const OPERATOR_PROOFS: readonly Proof[] = [
  {
    wrong: 'replies have another type',
    breaks: ['2.13/get-*'],
    report: /expected type \w+; got GET_NOTHING/,
    fault: { reply: (body) => ({ ...body, type: 'GET_NOTHING' }) },
  },
  {
    wrong: 'weights are not kept',
    breaks: ['2.13/update-weights'],
    report: /expected weight 2\.5; got 1/,
    fault: reply('GET_WEIGHTS', () => ({})),
  },
  {
    wrong: 'quota is not kept',
    breaks: ['2.13/update-quota'],
    report: /guarantee of cpus 0\.1; got nothing/,
    fault: reply('GET_QUOTA', () => ({ status: {} })),
  },
  {
    wrong: 'the level of the log stays',
    breaks: ['2.13/set-logging-level'],
    report: /expected level 1; got 0/,
    fault: { status: (status) => (status === 501 ? 200 : status) },
  },
  {
    wrong: 'the stream reports nothing',
    breaks: ['2.13/subscribe', '2.13/framework-events', '2.13/task-events'],
    report: /(HEARTBEAT|FRAMEWORK_ADDED|TASK_ADDED) with/,
    fault: {
      event: (event) =>
        /^(HEARTBEAT|FRAMEWORK_ADDED|TASK_ADDED)$/.test(String(event['type'])) ? [] : [event],
    },
  },
  {
    wrong: 'inverse offers are for another time',
    breaks: ['1.5/inverse-offer'],
    report: /expected duration 3600000000000; got 1/,
    fault: events('INVERSE_OFFERS', ({ inverse_offers }) => ({
      inverse_offers: (inverse_offers as readonly Json[]).map((inverseOffer) => ({
        ...inverseOffer,
        unavailability: {
          ...(inverseOffer['unavailability'] as Json),
          duration: { nanoseconds: 1 },
        },
      })),
    })),
  },
];
