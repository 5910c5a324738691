import { expect, test } from '@jest/globals';
import { mainDeviceOf } from './commonSizes.ts';

test.each([
  [{ cpus: 1 }, undefined],
  [{ 'example.com/nic': 1, 'nvidia.com/gpu': 1 }, 'nvidia.com/gpu'],
  [{ 'example.com/nic': 1, 'example.com/fpga': 1 }, 'example.com/fpga'],
  [{ 'example.com/fpga': 1, 'example.com/nic': 1 }, 'example.com/fpga'],
])('a task of %j is packed by %s', (size, device) => {
  expect(mainDeviceOf(size)).toBe(device);
});
