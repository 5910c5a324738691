import { expect, test } from '@jest/globals';
import { MemoryHostFiles } from '../../../test/support/agent/memoryHostFiles.ts';
import { ThreadWaits } from './threadWaits.ts';

test.each([
  ['counts', '159337515 28620950 586\n', true],
  ['was told not to count', '0 0 0\n', false],
  ['cannot count', undefined, false],
])(
  'detects whether thread wait times are available on a kernel that %s',
  (_kernel, text, isKnown) => {
    const files = new MemoryHostFiles(text === undefined ? {} : { '/proc/1/schedstat': text });
    expect(new ThreadWaits(files, '/proc').isKnown()).toBe(isKnown);
  },
);
