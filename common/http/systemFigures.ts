import { cpus, freemem, loadavg, totalmem } from 'node:os';

/**
 * Returns the load and memory of the machine that this process runs on.
 * Source: Mesos `3rdparty/libprocess/include/process/system.hpp`.
 */
export function systemFigures(): { readonly [key: string]: number } {
  const [oneMinute = 0, fiveMinutes = 0, fifteenMinutes = 0] = loadavg();
  return {
    'system/cpus_total': cpus().length,
    'system/load_1min': oneMinute,
    'system/load_5min': fiveMinutes,
    'system/load_15min': fifteenMinutes,
    'system/mem_free_bytes': freemem(),
    'system/mem_total_bytes': totalmem(),
  };
}
