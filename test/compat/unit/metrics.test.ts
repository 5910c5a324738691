import { expect, test } from '@jest/globals';
import { metricLines } from '../metricLines.ts';
import { isSince, RELEASES, releasedMetricLines } from '../release.ts';

test.each(RELEASES.filter((release) => isSince(release, '8c42a8d9')))(
  'every metric of %s keeps its type and its labels',
  async (release) => {
    const released = await releasedMetricLines(release);
    expect(released).toContain('operator mezzo_role_tasks{role}');
    const today = new Set(metricLines());
    expect(released.filter((line) => !today.has(line))).toEqual([]);
  },
);
