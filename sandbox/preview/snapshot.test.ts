import { expect, test } from '@jest/globals';
import type { PreviewRequest } from '../../common/schema/changePreview.ts';
import { configFor } from './copiedOperator.ts';
import { takeSnapshot } from './snapshot.ts';

const config = configFor({ args: ['--namespace=platform', '--gangs-of=JobSet'] });

const refusing =
  (reasons: Record<string, string>): PreviewRequest['list'] =>
  ({ plural: what }) => {
    const reason = reasons[what];
    return Promise.resolve({
      items: [],
      ...(reason && { unread: { what, reason, why: 'it broke' } }),
    });
  };

test("reads no Secret, and only two of Mezzo's own ConfigMaps", async () => {
  const reads: string[] = [];
  await takeSnapshot((ref, _keep, scope = {}) => {
    reads.push([ref.plural, ...Object.values(scope)].join(' '));
    return Promise.resolve({ items: [] });
  }, config);
  expect(reads.filter((read) => /secrets|configmaps|jobsets/.test(read))).toEqual([
    'configmaps platform metadata.name=mezzo-past-use',
    'configmaps platform metadata.name=mezzo-checked',
    'jobsets',
  ]);
});

test('names all missing permissions at once, and needs no API that the cluster lacks', async () => {
  const list = refusing({ nodes: 'Forbidden', configmaps: 'Forbidden', podgroups: 'NoSuchApi' });
  await expect(takeSnapshot(list, config)).rejects.toThrow(
    /permission to list configmaps in platform, nodes$/,
  );
});

test('does not take a failed list for an empty one', async () => {
  await expect(takeSnapshot(refusing({ pods: 'Unavailable' }), config)).rejects.toThrow(
    'pods cannot be read: it broke',
  );
});
