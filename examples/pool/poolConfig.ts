import { readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { z } from 'zod';

const PoolConfig = z
  .strictObject({
    name: z.string().regex(/^[a-z][-a-z0-9]*$/, 'must be lower-case letters, digits and dashes'),
    probe: z.enum(['yarn', 'workqueue']),
    minWorkers: z.int().min(0).default(0),
    maxWorkers: z.int().min(1),
    workPerWorker: z.number().positive(),
    idleSeconds: z.number().min(0).default(60),
    worker: z.strictObject({
      image: z.string().min(1),
      resources: z.record(z.string(), z.number().positive()),
      command: z.string().min(1),
    }),
  })
  .refine(({ minWorkers, maxWorkers }) => minWorkers <= maxWorkers, {
    path: ['minWorkers'],
    message: 'must not be greater than maxWorkers',
  });

/** The content of a `pool.yaml`. README.md describes the fields. */
export type PoolConfig = z.infer<typeof PoolConfig>;

export function readPoolConfig(path: string): PoolConfig {
  try {
    return PoolConfig.parse(load(readFileSync(path, 'utf8')));
  } catch (cause) {
    throw new Error(`the pool cannot be read from ${path}`, { cause });
  }
}
