import { expect, test } from '@jest/globals';
import { messageIn, reasonOf } from './reasons.ts';

const refused = new Error('connect ECONNREFUSED ::1:5050');

test.each([
  ['the cause', new TypeError('fetch failed', { cause: refused }), refused.message],
  [
    'what the first of several addresses said',
    new TypeError('fetch failed', { cause: new AggregateError([refused, new Error('other')]) }),
    refused.message,
  ],
  ['what is no error', 'gone', 'gone'],
])('reasonOf returns %s', (_what, error, reason) => {
  expect(reasonOf(error)).toBe(reason);
});

test.each([
  ['{"error":{"message":"no such role"}}', 'no such'],
  ['<html>a proxy', '<html>a'],
  ['{"error":"odd"}', '{"error"'],
])('extracts a truncated message from the response body %s', (text, said) => {
  expect(messageIn(text, said.length)).toBe(said);
});
