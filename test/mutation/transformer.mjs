import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import compiler from '../gates/transformer.mjs';

const SOURCES = JSON.parse(readFileSync(process.env.MEZZO_MUTATED_SOURCES, 'utf8'));

const mutating = (method) => (source, path, options) =>
  compiler[method](SOURCES[relative('.', path)] ?? source, path, options);

/** Compiles the source with the mutants' switches in place of the file's own. */
// oxlint-disable-next-line import/no-default-export -- jest reads a transformer so
export default {
  process: mutating('process'),
  processAsync: mutating('processAsync'),
  getCacheKey: mutating('getCacheKey'),
};
