import { expect, test } from '@jest/globals';
import { EventText } from './eventText.ts';

test('parses complete events however the response is split into chunks', () => {
  const reader = new EventText();
  const text = 'event: output\ndata: {"text":"a"}\n\n:\n\nevent: end\ndata: {"code":0}\n\n';
  const events = text.split('').flatMap((character) => reader.push(character));
  expect(events).toEqual([
    { name: 'output', data: '{"text":"a"}' },
    { name: 'end', data: '{"code":0}' },
  ]);
});
