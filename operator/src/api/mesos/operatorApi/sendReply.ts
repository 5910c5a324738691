import { PROTOBUF_TYPE } from '../../../../../common/http/mediaType.ts';
import { OPERATOR_REPLY_CODEC } from '../../../../../common/schema/mesos/operatorCodec.ts';
import type { WireObject } from '../../../../../common/schema/mesos/proto/types.ts';
import { mapInSteps } from '../../../runtime/inSlices.ts';
import { jsonTexts } from './jsonTexts.ts';
import type { Reader } from './readQueue.ts';

/** Encodes the reply to a read in steps, and sends it. */
export async function sendReply(
  { response, run }: Reader,
  contentType: string,
  reply: object,
): Promise<void> {
  const parts =
    contentType === PROTOBUF_TYPE
      ? [await run(OPERATOR_REPLY_CODEC.toProtoInSteps(reply as WireObject))]
      : await run(mapInSteps(jsonTexts(reply), (text) => Buffer.from(text, 'latin1')));
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  // Bypasses express, which would add a charset to the content type: Mesos's clients compare the
  // whole header.
  response.writeHead(200, { 'Content-Type': contentType, 'Content-Length': length });
  for (const part of parts) response.write(part);
  response.end();
}
