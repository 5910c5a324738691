import { describe, expect, test } from '@jest/globals';
import { MemoryHostFiles } from '../../../test/support/agent/memoryHostFiles.ts';
import { inspectCpu } from './cpu.ts';
import type { CpuInventory } from './types.ts';

const PATHS = { proc: '/proc', sys: '/sys' };
const ROOT = '/sys/devices/system/cpu';

/** Files of one CPU, relative to its sysfs directory. */
type CpuFiles = { readonly [path: string]: string };

const inspect = (cpuinfo: string, cpus: readonly CpuFiles[]): CpuInventory | undefined =>
  inspectCpu(
    new MemoryHostFiles({
      '/proc/cpuinfo': cpuinfo,
      [`${ROOT}/online`]: `0-${cpus.length - 1}\n`,
      ...Object.fromEntries(
        cpus.flatMap((files, cpu) =>
          Object.entries(files).map(([path, text]) => [`${ROOT}/cpu${cpu}/${path}`, text]),
        ),
      ),
    }),
    PATHS,
  );

const blocks = (...each: readonly string[]): string =>
  each.map((fields, cpu) => `processor\t: ${cpu}\n${fields}\n\n`).join('');

const mask = (...cpus: readonly number[]): string =>
  `${cpus.reduce((bits, cpu) => bits + 2 ** cpu, 0).toString(16)}\n`;

describe('counts cores and sockets', () => {
  test('by their CPU sets when different groups of cores reuse the same core IDs', () => {
    const cpus = [0, 1, 2, 3].map((cpu) => ({
      'topology/core_id': `${cpu % 2}\n`,
      'topology/physical_package_id': '0\n',
      'topology/core_cpus': mask(cpu),
      'topology/package_cpus': mask(0, 1, 2, 3),
    }));
    expect(inspect(blocks('', '', '', ''), cpus)).toMatchObject({ sockets: 1, cores: 4 });
  });

  test('by their CPU sets when every socket has ID -1 and sysfs uses the file names of old kernels', () => {
    const cpus = [0, 1, 2, 3].map((cpu) => ({
      'topology/physical_package_id': '-1\n',
      'topology/thread_siblings': cpu < 2 ? mask(0, 1) : mask(2, 3),
      'topology/core_siblings': cpu < 2 ? mask(0, 1) : mask(2, 3),
    }));
    expect(inspect('', cpus)).toMatchObject({ sockets: 2, cores: 2, threads: 4 });
  });

  test('from /proc/cpuinfo when sysfs is missing', () => {
    const cpuinfo = blocks(
      ...['0/0', '0/1', '1/0', '1/1'].map((id) => {
        const [socket, core] = id.split('/');
        return `physical id\t: ${socket}\ncore id\t: ${core}`;
      }),
    );
    const files = new MemoryHostFiles({ '/proc/cpuinfo': cpuinfo });
    expect(inspectCpu(files, PATHS)).toMatchObject({ sockets: 2, cores: 4, threads: 4 });
  });
});

describe('an ARM board that reports each group of cores as a socket', () => {
  const cpus = [0, 1, 2].map((cpu) => ({
    'topology/core_cpus': mask(cpu),
    'topology/package_cpus': cpu < 2 ? mask(0, 1) : mask(2),
    'cache/index3/shared_cpu_map': mask(0, 1, 2),
    'cpufreq/cpuinfo_max_freq': cpu < 2 ? '2016000\n' : '3187200\n',
  }));
  const small = 'CPU implementer\t: 0x41\nCPU part\t: 0xd46\nFeatures\t: fp asimd sve';
  const large = 'CPU implementer\t: 0x41\nCPU part\t: 0xd4e\nFeatures\t: fp asimd';
  const cpu = inspect(blocks(small, small, large), cpus);

  test('counts as one socket, because the groups of cores share a cache', () => {
    expect(cpu).toMatchObject({ sockets: 1, cores: 3 });
  });

  test('reports the frequency of its fastest core, both CPU models, and the flags common to all cores', () => {
    expect(cpu).toMatchObject({
      vendor: 'ARM',
      model: 'Cortex-A510 + Cortex-X3',
      maxFrequencyMhz: 3187,
      flags: ['asimd', 'fp'],
    });
  });
});

test('counts a cache once per core if the kernel does not report which CPUs share the cache', () => {
  const cache = { level: '3\n', type: 'Unified\n', size: '9216K\n', shared_cpu_map: '00000000\n' };
  const files = Object.fromEntries(
    Object.entries(cache).map(([name, text]) => [`cache/index0/${name}`, text]),
  );
  const caches = inspect(blocks('', ''), [files, files])?.caches;
  expect(caches).toEqual([{ level: 3, kind: 'unified', sizeBytes: 9216 * 1024, count: 2 }]);
});

test.each([
  {
    machine: 'POWER',
    cpuinfo: `${blocks('cpu\t\t: POWER9, altivec supported')}model\t\t: 8335-GTW\n`,
    names: { vendor: 'IBM', model: 'POWER9, altivec supported' },
  },
  {
    machine: 's390',
    cpuinfo:
      'vendor_id       : IBM/S390\n# processors    : 1\nprocessor 0: version = 00,  identification = 4729E7,  machine = 2964\n',
    names: { vendor: 'IBM/S390', model: '2964' },
  },
  {
    machine: 'RISC-V',
    cpuinfo: blocks('isa\t: rv64imafdc\nuarch\t: sifive,u74-mc\nmvendorid\t: 0x489'),
    names: { vendor: '0x489', model: 'sifive,u74-mc' },
  },
  {
    machine: 'LoongArch',
    cpuinfo: `system type\t: generic\n\n${blocks('Model Name\t: Loongson-3A5000')}`,
    names: { model: 'Loongson-3A5000' },
  },
  {
    machine: 'an ARM server of a part that is not known',
    cpuinfo: blocks('CPU implementer\t: 0xc0\nCPU part\t: 0xfff'),
    names: { vendor: 'Ampere' },
  },
])('reads the CPU vendor and model of $machine', ({ cpuinfo, names }) => {
  const { vendor, model } = inspect(cpuinfo, [{}]) ?? {};
  expect({ ...(vendor && { vendor }), ...(model && { model }) }).toEqual(names);
});
