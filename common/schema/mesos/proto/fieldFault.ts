import { ok, type Result, refuse } from '../../../model/result.ts';

/**
 * Path of the value that is being read: field names and list indices. Joined only for an error
 * message.
 */
export type PathSteps = (string | number)[];

/** Thrown for a value that does not fit its table. The message is sent to the client. */
export class FieldFault extends Error {
  constructor(steps: PathSteps, what: string) {
    const path = steps.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`));
    super(`${path.join('').slice(1) || 'call'}: ${what}`);
  }
}

export const missingField = (steps: PathSteps, name: string): FieldFault =>
  new FieldFault([...steps, name], 'required field is missing');

/** Returns what `read` returns, or the message of its `FieldFault`. */
export function resultOf<Value>(read: () => Value): Result<Value, string> {
  try {
    return ok(read());
  } catch (error) {
    if (error instanceof FieldFault) return refuse(error.message);
    throw error;
  }
}
