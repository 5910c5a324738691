import { expect, test } from '@jest/globals';
import { chosenPart } from './chosenPart.ts';

test('selects the tab named in the URL, or the first tab if there is no such tab', () => {
  const parts = [{ name: 'tasks' }, { name: 'yaml' }];
  expect(chosenPart(parts, 'yaml')?.name).toBe('yaml');
  expect(chosenPart(parts, '')?.name).toBe('tasks');
  expect(chosenPart(parts, 'size')?.name).toBe('tasks');
});
