import { readFileSync } from 'node:fs';
import os from 'node:os';
import { describe, expect, test } from '@jest/globals';
import { createNodeHostFiles } from '../../../agent-daemonset/src/adapters/nodeHostFiles.ts';
import { inspectHardware } from '../../../agent-daemonset/src/inventory/inspectHardware.ts';
import { UsageSampler } from '../../../agent-daemonset/src/usage/usageSampler.ts';
import { sleep } from '../../../common/ports/clock.ts';
import { HardwareInventory } from '../../../common/schema/crd/hardwareInventory.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';

/**
 * Runs the parsers on this machine's /proc and /sys, and compares the results with the values that
 * Node reports.
 */

const PATHS = { proc: '/proc', sys: '/sys' };
const readErrors: string[] = [];
const files = createNodeHostFiles((path, code) => readErrors.push(`${path}: ${code}`));

const onLinux = process.platform === 'linux';
const describeOnLinux = onLinux ? describe : describe.skip;
const why = onLinux ? '' : ' (skipped: needs Linux, there is no /proc here)';

describeOnLinux(`this machine${why}`, () => {
  const inventory = inspectHardware(files, PATHS);

  test('has an inventory that matches the Agent schema, with no read errors', () => {
    expect(HardwareInventory.parse(inventory)).toEqual(inventory);
    expect(readErrors).toEqual([]);
  });

  test('has the CPU count and memory that Node.js reports', () => {
    expect(inventory.cpu?.threads).toBe(os.cpus().length);
    expect(inventory.cpu?.cores).toBeLessThanOrEqual(os.cpus().length);
    const totalBytes = inventory.memory?.totalBytes ?? 0;
    expect(Math.abs(totalBytes - os.totalmem())).toBeLessThan(os.totalmem() / 100);
  });

  test('has the kernel release that Node.js reports', () => {
    expect(inventory.kernel?.release).toBe(os.release());
    expect([1, 2]).toContain(inventory.kernel?.cgroupVersion);
  });

  test('lists no virtual interfaces and no MAC addresses', () => {
    const names = inventory.nics?.map(({ name }) => name) ?? [];
    expect(names).not.toContain('lo');
    const interfaces = Object.values(os.networkInterfaces()).flatMap(
      (addresses) => addresses ?? [],
    );
    for (const { mac } of interfaces.filter(({ internal }) => !internal)) {
      expect(JSON.stringify(inventory)).not.toContain(mac);
    }
  });

  test('has a usage between zero and its capacity', async () => {
    const sampler = new UsageSampler(files, createSystemClock(), {
      paths: PATHS,
      cgroupRoot: '/',
      nodeUsage: 'machine',
    });
    sampler.sample();
    await sleep(createSystemClock(), 500);
    const { node } = sampler.sample();
    expect(node.capacityMillis).toBe(os.cpus().length * 1000);
    expect(node.cpuMillis).toBeGreaterThanOrEqual(0);
    expect(node.cpuMillis).toBeLessThanOrEqual(node.capacityMillis);
    expect(node.memoryBytes).toBeGreaterThan(process.memoryUsage().rss / 2);
    expect(node.memoryBytes).toBeLessThan(os.totalmem());
    const hasPressure = readable('/proc/pressure/cpu');
    expect(node.cpuPressurePermille !== undefined).toBe(hasPressure);
  });
});

function readable(path: string): boolean {
  try {
    return readFileSync(path, 'utf8').length > 0;
  } catch {
    return false;
  }
}
