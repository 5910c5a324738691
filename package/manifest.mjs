/** Folder of the compiled JavaScript in the package. */
export const COMPILED = 'lib';

/** Folder of the programs of a local cluster, each with its dependencies in one file. */
export const PROGRAMS = 'local-cluster/programs';

/** What these programs read; it keeps its place. */
export const CLUSTER_FILES = [
  'charts/mezzo',
  'crds',
  'local-cluster/assets/go',
  'local-cluster/examples',
  'local-cluster/nodes/kwokStages.yaml',
];

/**
 * The package.json that people install, from that of the checkout: the same names lead to compiled files instead of
 * sources, since Node runs no TypeScript below node_modules.
 */
export function publishedManifest(checkout) {
  const { name, version, description, license, type, bin, dependencies } = checkout;
  return {
    name,
    version,
    description,
    license,
    type,
    exports: {
      './client': {
        types: `./${COMPILED}/client/index.d.ts`,
        default: `./${COMPILED}/client/index.js`,
      },
      './package.json': './package.json',
    },
    bin,
    files: [...new Set(Object.values(bin)), COMPILED, PROGRAMS, ...CLUSTER_FILES],
    engines: { node: '>=20.3' },
    // Only the command's. The programs have workspaces, and their dependencies are bundled.
    dependencies,
  };
}
