import { expect, test } from '@jest/globals';
import type { MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';
import { decideTimeLine } from './decideTimeLine.ts';

const HOUR = 3_600_000;
const NOW = Date.parse('2026-12-24T03:00:00Z');
const window = (name: string, fromHours: number, hours: number, phase: string) =>
  ({
    metadata: { name },
    spec: { start: new Date(NOW + fromHours * HOUR).toISOString(), durationSeconds: hours * 3_600 },
    status: { phase },
  }) as unknown as MaintenanceWindowObject;

test('sorts active windows first, and clips an open-ended drain so that other windows stay visible', () => {
  const { spans, now } = decideTimeLine(
    [
      window('later', 24, 2, 'Scheduled'),
      window('over', -5, 1, 'Done'),
      window('drain', -2, 8_760, 'Active'),
    ],
    NOW,
  );
  expect(spans.map((span) => span.window.metadata.name)).toEqual(['drain', 'later', 'over']);
  expect(spans[0]?.width).toBeCloseTo(100 - (spans[0]?.left ?? 0));
  expect(spans[1]?.width).toBeGreaterThan(0.5);
  expect(now).toBeGreaterThan(0);
});
