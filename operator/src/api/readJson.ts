import type { IncomingMessage, ServerResponse } from 'node:http';
import type { z } from 'zod';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { faultOf } from '../../../common/schema/mesos/lenient.ts';
import { sendError } from './errors.ts';

/** Reads a JSON body. If it is refused, sends the error and returns undefined. */
export async function readJson(
  request: IncomingMessage,
  response: ServerResponse,
  maxBytes: number,
): Promise<{ readonly value: unknown } | undefined> {
  const body = await readBody(request, maxBytes);
  const json = body.ok ? parseJson(body.value) : body;
  if (json.ok) return json;
  response.setHeader('Connection', 'close');
  sendError(response, json.refusal.status, json.refusal.message);
  return undefined;
}

/** Like `readJson`, but also checks the body. `name` begins the path of a field in the error. */
export async function readValidJson<T>(
  request: IncomingMessage,
  response: ServerResponse,
  expected: { readonly schema: z.ZodType<T>; readonly name: string; readonly maxBytes: number },
): Promise<T | undefined> {
  const json = await readJson(request, response, expected.maxBytes);
  if (json === undefined) return undefined;
  const parsed = expected.schema.safeParse(json.value);
  if (!parsed.success) sendError(response, 400, faultOf(parsed.error, expected.name));
  return parsed.data;
}
