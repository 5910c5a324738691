import { z } from 'zod';
import { count, text } from './fields.ts';
import { kube } from './kubeMeta.ts';

/** The length of all ranges in `retrying` together, and the number of its rows. */
export const MAX_RETRYING = { length: 65_536, rows: 1000 };

export const Retrying = z
  .array(
    z.object({
      failures: count('Failed attempts of each of these instances.'),
      instances: text(MAX_RETRYING.length, 'The instances, as ranges.'),
    }),
  )
  .max(MAX_RETRYING.rows)
  .meta(
    kube({
      description:
        'How often instances have failed. It is recorded so that deleting their Pods does not reset their retries.',
      list: 'atomic',
    }),
  );
