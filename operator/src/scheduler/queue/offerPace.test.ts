import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OfferPace } from './offerPace.ts';

const WEB = rolePath('web');
const BATCH = rolePath('batch');

test('after a thousand offers, requests for more offers are delayed by half a second and merged into one revive', async () => {
  const clock = new FakeClock();
  const asked: string[] = [];
  const pace = new OfferPace(clock, (roles) =>
    asked.push(`${clock.monotonicMs()} ${roles.join()}`),
  );
  pace.ask(WEB);
  for (const part of [300, 700]) pace.answered(part);
  await clock.advance(100);
  for (const role of [WEB, BATCH, WEB]) pace.ask(role);
  await clock.advance(1_000);
  pace.ask(WEB);
  expect(asked).toEqual(['0 web', '500 web,batch', '1100 web']);
});

test('after only a few offers, revives immediately', () => {
  const asked: string[] = [];
  const pace = new OfferPace(new FakeClock(), (roles) => asked.push(...roles));
  pace.answered(90);
  pace.ask(WEB);
  expect(asked).toEqual(['web']);
});

test("repeated offers for jobs that do not fit do not delay another job's request for offers", async () => {
  const clock = new FakeClock();
  const asked: string[] = [];
  const pace = new OfferPace(clock, (roles) =>
    asked.push(`${clock.monotonicMs()} ${roles.join()}`),
  );
  pace.ask(WEB);
  for (let second = 0; second < 10; second += 1) {
    pace.answered(5_000);
    await clock.advance(1_000);
  }
  for (const role of [WEB, BATCH]) pace.ask(role);
  pace.answered(5_000);
  pace.ask(WEB);
  await clock.advance(10_000);
  expect(asked).toEqual(['0 web', '10000 web', '10000 batch', '12500 web']);
});
