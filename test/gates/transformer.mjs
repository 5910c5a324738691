import { createTransformer } from '@swc/jest';

const swc = createTransformer({
  jsc: { parser: { syntax: 'typescript' }, target: 'es2024' },
  module: { type: 'es6' },
});

/**
 * Compiles TypeScript for Jest. The result depends on the checkout and not on the project, so each
 * file is compiled once for all steps.
 */
// oxlint-disable-next-line import/no-default-export -- jest reads a transformer so
export default {
  ...swc,
  getCacheKey: (source, path, options) =>
    swc.getCacheKey(source, path, { ...options, configString: options.config.rootDir }),
};
