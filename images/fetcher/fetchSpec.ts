import { z } from 'zod';

/**
 * The fetcher's input, as JSON in `MEZZO_FETCH`. The operator writes it; see the operator's
 * `fetcherContainer.ts`.
 */
const FetchSpec = z.object({
  sandbox: z.string().startsWith('/'),
  /** Maximum number of bytes to write, counting both downloads and unpacked files. */
  maxBytes: z.int().positive(),
  /** Allowed hosts, also for redirects. If absent, any host is allowed. */
  allowedHosts: z.array(z.string()).optional(),
  items: z.array(
    z.object({
      url: z.url(),
      output: z.string(),
      extract: z.boolean(),
      executable: z.boolean(),
      /** `ALGORITHM:HEX` */
      checksum: z.string().optional(),
    }),
  ),
});
export type FetchSpec = z.infer<typeof FetchSpec>;
export type FetchItem = FetchSpec['items'][number];

export function parseFetchSpec(text: string | undefined): FetchSpec {
  if (text === undefined) throw new Error('MEZZO_FETCH is not set; the operator sets it');
  return FetchSpec.parse(JSON.parse(text));
}
