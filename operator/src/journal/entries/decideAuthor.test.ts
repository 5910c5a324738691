import { expect, test } from '@jest/globals';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { type KubeObject, WRITTEN_BY } from '../../../../common/ports/kubeApi.ts';
import { type Author, decideAuthor, decideDeleter } from './decideAuthor.ts';

const at = (seconds: number) => isoTime(seconds * 1000);
const version = (writer: object | undefined, generation = 2, instances = 1) =>
  ({
    metadata: { name: 'a', generation, creationTimestamp: at(5), [WRITTEN_BY]: writer },
    spec: { instances },
  }) as KubeObject;
const helm = (seconds: number) => ({ manager: 'helm', time: at(seconds) });
const SCALED = { ...helm(50), scaledBy: 'hpa' };

// biome-ignore format: a table
test.each<{ when: string; previous?: KubeObject; object: KubeObject; author: Author }>([
  { when: 'it is new', object: version(helm(50), 1), author: { by: 'helm', atMs: 5000 } },
  { when: 'its former version is unknown', object: version(helm(50)), author: { by: 'helm', atMs: 50_000 } },
  { when: 'it may have been scaled since', object: version(SCALED), author: {} },
  { when: 'it was scaled', previous: version(SCALED), object: version(SCALED, 3, 2), author: { by: 'hpa' } },
  { when: 'another field of a scaled object has changed', previous: version(helm(40)), object: version(SCALED, 3), author: { by: 'helm', atMs: 50_000 } },
  { when: 'its author has changed the instances', previous: version(undefined), object: version(helm(50), 3, 2), author: { by: 'helm', atMs: 50_000 } },
  { when: 'the write has no time', previous: version(helm(40)), object: version({ manager: 'x' }, 3), author: { by: 'x' } },
  { when: 'the operator wrote it', previous: version(helm(40)), object: version({ ...helm(50), manager: 'mezzo' }, 3), author: { by: 'mezzo' } },
  { when: 'a write only removed fields', previous: version(helm(98)), object: version(helm(98), 3), author: {} },
  { when: 'two writes fell in one second', previous: version(helm(99)), object: version(helm(99), 3), author: { by: 'helm', atMs: 99_000 } },
])('at 100 s, the author of a spec if $when', ({ author, ...write }) => {
  expect(decideAuthor({ ...write, nowMs: 100_000 })).toEqual(author);
});

test.each([
  [85, undefined, 'cli'],
  [84, undefined, undefined],
  [116, undefined, undefined],
  [10, 20, 'cli'],
])(
  'at 100 s, a notice of %d s and a deletion at %s s name the deleter %s',
  (noticed, deleted, by) => {
    const { metadata } = version({ deletion: { manager: 'cli', time: at(noticed) } });
    const deletion = deleted === undefined ? {} : { deletionTimestamp: at(deleted) };
    expect(decideDeleter({ metadata: { ...metadata, ...deletion } }, 100_000)).toBe(by);
  },
);
