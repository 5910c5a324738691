import { expect, test } from '@jest/globals';
import { toggled } from './toggled.ts';

test('collapsing a role also collapses its descendants', () => {
  expect(toggled('', 'eng')).toBe('eng');
  expect(toggled('eng,ml', 'eng/web')).toBe('eng,eng/web,ml');
  expect(toggled('eng,eng/web,ml', 'eng')).toBe('ml');
});
