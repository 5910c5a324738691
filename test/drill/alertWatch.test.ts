import { expect, test } from '@jest/globals';
import { AlertWatch, type Cause, NOTHING } from './alertWatch.ts';

/** A fake alert that the test switches on and off. */
class OneAlert {
  isFiring = false;
  times = 0;

  fire(isFiring: boolean): void {
    if (isFiring && !this.isFiring) this.times += 1;
    this.isFiring = isFiring;
  }
  async alerts() {
    return this.isFiring ? [{ state: 'firing' as const, labels: {}, annotations: {} }] : [];
  }
  async valuesOf(): Promise<readonly number[]> {
    return this.isFiring ? [1] : [];
  }
  async valueOf(): Promise<number> {
    return this.times;
  }
}

interface Row {
  readonly name: string;
  readonly cause: (alert: OneAlert) => Cause;
  readonly firesBefore?: boolean;
  readonly seen: RegExp;
  readonly isRight: boolean;
}

const causeOf =
  (begin: (alert: OneAlert) => void, end: (alert: OneAlert) => void = NOTHING) =>
  (alert: OneAlert): Cause => ({
    begin: async () => begin(alert),
    end: async () => end(alert),
  });
const on = (alert: OneAlert): void => alert.fire(true);
const off = (alert: OneAlert): void => alert.fire(false);
const flap = (alert: OneAlert): void => [true, false, true].forEach((is) => alert.fire(is));

const ROWS: readonly Row[] = [
  {
    name: 'fires once',
    cause: causeOf(on, off),
    seen: /^fired after 0 s, resolved/,
    isRight: true,
  },
  { name: 'fires twice', cause: causeOf(flap, off), seen: /2 times/, isRight: false },
  { name: 'never fires', cause: causeOf(off), seen: /^did not fire$/, isRight: false },
  { name: 'never ends', cause: causeOf(on), seen: /still fires$/, isRight: false },
  {
    name: 'fires anyway',
    cause: causeOf(on, off),
    firesBefore: true,
    seen: /fires without its cause$/,
    isRight: false,
  },
];

test.each(ROWS)('an alert that $name', async ({ cause, firesBefore = false, seen, isRight }) => {
  const alert = new OneAlert();
  alert.fire(firesBefore);
  const watch = new AlertWatch(alert, () => undefined);
  await watch.show(['A'], cause(alert), { firesWithinMs: 1, resolvesWithinMs: 1 });
  const [finding] = await watch.findings();
  expect(finding).toMatchObject({ what: 'A', isRight });
  expect(finding?.seen).toMatch(seen);
});
