import type { IncomingMessage, ServerResponse } from 'node:http';
import { type BodyFault, parseJson, readBody } from '../../../common/http/jsonBody.ts';
import {
  JSON_TYPE,
  PROTOBUF_TYPE,
  unsupportedTypeMessage,
  type WireType,
  wireTypeOf,
} from '../../../common/http/mediaType.ts';
import { type Result, refuse } from '../../../common/model/result.ts';
import { sendError } from './errors.ts';

/**
 * Describes the calls of one endpoint: the name used for them in error messages, and a parser for
 * each wire type.
 */
export interface CallForm<Call> {
  /** The name used in `Failed to validate <name>: …`. */
  readonly name: string;
  readonly fromJson: (json: unknown) => Result<Call, string>;
  readonly fromProto: (bytes: Buffer) => Result<Call, string>;
}

/**
 * Reads the call from the request body. Returns undefined if an error response was sent instead.
 * Errors: 400 for a missing content type or an invalid call, 415 for an unsupported type, 413 for a
 * body larger than `bodyBytes`.
 */
export async function readCall<Call>(
  form: CallForm<Call>,
  bodyBytes: number,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<Call | undefined> {
  const type = request.headers['content-type'];
  if (type === undefined) {
    sendError(response, 400, "Expecting 'Content-Type' to be present");
    return undefined;
  }
  const wireType = wireTypeOf(type);
  if (wireType === undefined) {
    sendError(response, 415, unsupportedTypeMessage(type));
    return undefined;
  }
  const body = await readBody(request, bodyBytes);
  const call = body.ok ? parsed(form, wireType, body.value) : body;
  if (call.ok) return call.value;
  // Close the connection, so that the rest of a refused body is not read.
  if (!body.ok) response.setHeader('Connection', 'close');
  sendError(response, call.refusal.status, call.refusal.message);
  return undefined;
}

function parsed<Call>(
  form: CallForm<Call>,
  wireType: WireType,
  bytes: Buffer,
): Result<Call, BodyFault> {
  switch (wireType) {
    case JSON_TYPE: {
      const json = parseJson(bytes);
      return json.ok ? validated(form, form.fromJson(json.value)) : json;
    }
    case PROTOBUF_TYPE:
      return validated(form, form.fromProto(bytes));
  }
}

function validated<Call>(
  form: CallForm<Call>,
  call: Result<Call, string>,
): Result<Call, BodyFault> {
  if (call.ok) return call;
  return refuse({ status: 400, message: `Failed to validate ${form.name}: ${call.refusal}` });
}
