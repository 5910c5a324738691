import { expect, test } from '@jest/globals';
import { MAX_STATUS_BYTES, parseExecutorCall } from './executorCall.ts';

const updateWith = (message: string): object => ({
  type: 'UPDATE',
  framework_id: { value: 'f' },
  executor_id: { value: 'e' },
  update: {
    status: { task_id: { value: 't' }, state: 'TASK_RUNNING', uuid: btoa('u'.repeat(16)), message },
  },
});

test('limits the size of a status in bytes, not characters', () => {
  const length = MAX_STATUS_BYTES / 2;
  expect(parseExecutorCall(updateWith('e'.repeat(length)))).toMatchObject({ ok: true });
  expect(parseExecutorCall(updateWith('é'.repeat(length)))).toEqual({
    ok: false,
    refusal: `'status' is longer than ${MAX_STATUS_BYTES} bytes of JSON`,
  });
});
