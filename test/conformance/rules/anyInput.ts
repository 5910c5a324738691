import * as fc from '../../support/fastCheck.ts';
import { mutatedBytes, mutatedJson } from '../../support/mutations.ts';
import { expectThat } from '../mismatch.ts';
import type { Rule } from '../rule.ts';
import { bodyOf } from '../session.ts';
import { decode, type Json } from '../wire/protobuf.ts';
import { CALLS } from './calls.ts';

const RUNS = 300;
const AT_ONCE = 10;
/** Status codes allowed for any corrupted call. 501 is for the call type UNKNOWN. */
const ALLOWED: readonly number[] = [200, 202, 400, 403, 409, 501];

/** Detects TEARDOWN, which would end the stream on which the other calls are tested. */
function isTeardown(body: Buffer): boolean {
  try {
    return decode('scheduler.Call', body)['type'] === 'TEARDOWN';
  } catch {
    return false;
  }
}

/** §1.3: any input gets a response that the contract allows, and does not affect other clients. */
export const ANY_INPUT_RULES: readonly Rule[] = [
  {
    id: '1.3/mutations',
    title: `${RUNS} calls changed at random are answered 2xx or 4xx, and the stream lives on`,
    async run(c) {
      const session = await c.subscribe();
      const framework_id = { value: session.frameworkId };
      const framework_info = c.info({ id: framework_id });
      const calls: Json[] = [
        ...Object.entries(CALLS).map(([type, { body }]) => ({
          type,
          framework_id,
          ...(body === undefined ? {} : { [type.toLowerCase()]: body }),
        })),
        { type: 'SUBSCRIBE', framework_id, subscribe: { framework_info } },
        { type: 'UPDATE_FRAMEWORK', framework_id, update_framework: { framework_info } },
      ];
      const seeded = { seed: Number.parseInt(c.mark, 16), numRuns: RUNS };
      const bodies =
        c.wire === 'json'
          ? fc.sample(mutatedJson(calls), seeded).map((text) => Buffer.from(text))
          : fc
              .sample(mutatedBytes(calls.map((call) => bodyOf('protobuf', call))), seeded)
              .map((bytes) => Buffer.from(bytes))
              .filter((body) => !isTeardown(body));
      const headers = { 'Mesos-Stream-Id': session.streamId };
      const send = async (body: Buffer): Promise<void> => {
        const { status } = await c.post({ body, headers });
        const shown = c.wire === 'json' ? body.toString('utf8') : body.toString('hex');
        expectThat('2xx, 4xx or 501', ALLOWED.includes(status), `${status} for ${shown}`);
      };
      for (let at = 0; at < bodies.length; at += AT_ONCE)
        await Promise.all(bodies.slice(at, at + AT_ONCE).map(send));
      await session.ok('SUPPRESS');
    },
  },
];
