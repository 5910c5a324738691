import { z } from 'zod';
import { MAX_URIS, SANDBOX, SANDBOX_VARIABLE } from '../../model/fetchItem.ts';
import { patterned, text } from './fields.ts';
import { kube } from './kubeMeta.ts';

const FetchedFile = z.object({
  uri: patterned(
    {
      maxLength: 2048,
      pattern: /^https?:\/\/[^/@]+(\/|$)/,
      must: 'must be an http or https URL without a user or password',
    },
    'Address of the file, with http or https.',
  ),
  outputFile: text(
    1024,
    "Path of the file below the sandbox; the last part of the URL's path when left out.",
  ).optional(),
  extract: z
    .boolean()
    .optional()
    .describe(
      'Unless this is false, a .tar, .tar.gz, .tgz, .gz or .zip file is also unpacked into the sandbox.',
    ),
  executable: z
    .boolean()
    .optional()
    .describe('If true, the file is made executable, and is not unpacked.'),
  checksum: patterned(
    {
      maxLength: 71,
      pattern: /^(sha256:[0-9a-f]{64}|md5:[0-9a-f]{32})$/,
      must: 'must be sha256: or md5:, followed by the digest in lower-case hexadecimal digits',
    },
    'Digest of the download, as sha256:HEX or md5:HEX. The task fails if the file has another digest.',
  ).optional(),
});

export const Fetch = z
  .array(FetchedFile)
  .max(MAX_URIS)
  .optional()
  .meta(
    kube({
      description: `Files that each task downloads into its sandbox before it starts. The sandbox is ${SANDBOX}, and the variable ${SANDBOX_VARIABLE} has that path.`,
      list: 'atomic',
    }),
  );
