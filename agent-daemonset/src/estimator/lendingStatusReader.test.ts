import { expect, test } from '@jest/globals';
import { MemoryHostFiles } from '../../../test/support/agent/memoryHostFiles.ts';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { LendingStatusWriter } from '../actuator/lendingStatusWriter.ts';
import { LendingStatusReader } from './lendingStatusReader.ts';

const PATH = '/run/lending';

test('lends nothing if the actuator is missing, if it forbids lending, or if its status is stale', async () => {
  const clock = new FakeClock();
  const files = new MemoryHostFiles();
  const reader = new LendingStatusReader(files, clock, PATH);
  const writer = new LendingStatusWriter({
    clock,
    log: new RecordingLogger(),
    write: (text) => {
      files.write({ [PATH]: text });
      return undefined;
    },
  });
  expect(reader.refusal()).toBe('noActuator');
  for (let passed = 0; passed < 60_000; passed += 250) {
    writer.report('ok');
    expect(reader.refusal()).toBeUndefined();
    await clock.advance(250);
  }
  writer.report('secondAgent');
  expect(reader.refusal()).toBe('secondAgent');
  writer.report('ok');
  expect(reader.refusal()).toBeUndefined();
  await clock.advance(14_000);
  expect(reader.refusal()).toBeUndefined();
  await clock.advance(2000);
  expect(reader.refusal()).toBe('noActuator');
});

test('lends nothing while the disk is full, and logs the problem once', async () => {
  const clock = new FakeClock();
  const files = new MemoryHostFiles();
  const log = new RecordingLogger();
  const reader = new LendingStatusReader(files, clock, PATH);
  let isFull = false;
  const write = (text: string): string | undefined => {
    if (isFull) return 'ENOSPC';
    files.write({ [PATH]: text });
    return undefined;
  };
  const writer = new LendingStatusWriter({ clock, log, write });
  const refusalAfter = async (ms: number): Promise<string | undefined> => {
    for (let passed = 0; passed < ms; passed += 250) {
      writer.report('ok');
      reader.refusal();
      await clock.advance(250);
    }
    return reader.refusal();
  };
  expect(await refusalAfter(5000)).toBeUndefined();
  isFull = true;
  expect(await refusalAfter(600_000)).toBe('noActuator');
  expect(log.messages('warn')).toHaveLength(1);
  isFull = false;
  expect(await refusalAfter(5000)).toBeUndefined();
});

test('the node agent reads the statistics of a running actuator', async () => {
  const clock = new FakeClock();
  const files = new MemoryHostFiles();
  const reader = new LendingStatusReader(files, clock, PATH);
  const figures = { limitedPods: 2, lostLimits: 1, longestGapMs: 251, limitsBorrowers: true };
  const writer = new LendingStatusWriter({
    clock,
    log: new RecordingLogger(),
    write: (text) => {
      files.write({ [PATH]: text });
      return undefined;
    },
    figures: () => figures,
  });
  expect(reader.figures()).toBeUndefined();
  writer.report('ownersNeedCpu');
  expect(reader.refusal()).toBe('ownersNeedCpu');
  expect(reader.figures()).toEqual(figures);
  await clock.advance(16_000);
  expect(reader.figures()).toBeUndefined();
  // A line without statistics.
  files.write({ [PATH]: 'ok 7\n' });
  expect([reader.refusal(), reader.figures()]).toEqual([undefined, undefined]);
});
