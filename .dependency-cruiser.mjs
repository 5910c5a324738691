/** The dependency rule of the house, as data. Each entry names a folder and what it may not reach. */
const pure =
  '^operator/src/(model|allocator|state)/|^operator/src/controllers/.*/decide[^/]*\\.ts$';

/** The folders of `controllers/` by layer, as operator/README.md lists them: each may import its own layer and those before. */
const CONTROLLER_LAYERS = [
  ['shared', 'task', 'capacity'],
  ['sizing', 'reservation', 'volume', 'agent', 'role'],
  ['scheduling'],
  ['job'],
  ['serviceJob', 'adhocJob', 'cronJob'],
  ['preemption', 'maintenance', 'framework'],
  ['clusterView', 'operatorCalls', 'whatIf', 'feed', 'views', 'journal'],
];

const controllersIn = (layers) => `^operator/src/controllers/(${layers.flat().join('|')})/`;

const controllerLayers = CONTROLLER_LAYERS.map((folders, index) => ({
  name: `controllers-layer-${index + 1}`,
  comment: 'operator/README.md says which folders are below this one.',
  severity: 'error',
  from: { path: controllersIn([folders]), pathNot: '\\.test\\.ts$' },
  to: {
    path: '^operator/src/controllers/',
    pathNot: controllersIn(CONTROLLER_LAYERS.slice(0, index + 1)),
  },
}));

// biome-ignore lint/style/noDefaultExport: dependency-cruiser loads its configuration from the default export
export default {
  forbidden: [
    {
      name: 'model-imports-only-itself',
      severity: 'error',
      from: { path: '^operator/src/model/', pathNot: '\\.test\\.ts$' },
      to: { pathNot: '^operator/src/model/' },
    },
    {
      name: 'allocator-and-state-import-model',
      comment: 'and not each other, so that each can be read alone',
      severity: 'error',
      from: { path: '^operator/src/(allocator|state)/', pathNot: '\\.test\\.ts$' },
      to: { pathNot: '^operator/src/(model|$1)/|node_modules/cron-parser/' },
    },
    {
      name: 'allocator-has-one-door',
      comment: 'Its engine is entered through IncrementalAllocator; tests may look inside.',
      severity: 'error',
      from: { pathNot: '^(operator/src/allocator|test/support)/' },
      to: { path: '^operator/src/allocator/engine/' },
    },
    {
      name: 'ports-import-model',
      severity: 'error',
      from: { path: '^operator/src/ports/', pathNot: '\\.test\\.ts$' },
      to: { pathNot: '^operator/src/(ports|model)/' },
    },
    {
      name: 'schema-imports-model-ports-types-and-zod',
      severity: 'error',
      from: { path: '^operator/src/schema/', pathNot: '\\.test\\.ts$|/generate/' },
      to: { pathNot: '^operator/src/(schema|model|ports)/|node_modules/zod/' },
    },
    ...controllerLayers,
    {
      name: 'controllers-have-a-layer',
      comment: 'A new folder is entered in CONTROLLER_LAYERS and in operator/README.md.',
      severity: 'error',
      from: {
        path: '^operator/src/controllers/',
        pathNot: `${controllersIn(CONTROLLER_LAYERS)}|\\.test\\.ts$`,
      },
      to: {},
    },
    {
      name: 'runtime-imports-model-ports-schema',
      comment: 'What controllers stand on knows no controller.',
      severity: 'error',
      from: { path: '^operator/src/runtime/', pathNot: '\\.test\\.ts$' },
      to: { path: '^operator/', pathNot: '^operator/src/(runtime|model|ports|schema)/' },
    },
    {
      name: 'manager-is-the-top',
      comment: 'It composes the controllers; only main.ts and the tests start it.',
      severity: 'error',
      from: { path: '^operator/src/', pathNot: '\\.test\\.ts$|/manager/|/main\\.ts$' },
      to: { path: '^operator/src/manager/' },
    },
    {
      name: 'decisions-do-no-io',
      comment: 'A decision is a pure function: no Node module, client, server, logger or adapter.',
      severity: 'error',
      from: { path: pure, pathNot: '\\.test\\.ts$' },
      to: {
        path: '^node:|^operator/src/(manager|runtime|store|telemetry|api)/|node_modules/(?!zod|cron-parser)',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'adapters-are-constructed-in-main',
      severity: 'error',
      from: {
        path: '^operator/src/(controllers|api|manager|runtime|allocator|state|model|ports|schema)/',
        pathNot: '\\.test\\.ts$',
      },
      to: { path: '^operator/src/(store|telemetry)/' },
    },
    {
      name: 'store-implements-ports',
      comment: 'The node agent and the console use it too.',
      severity: 'error',
      from: { path: '^operator/src/store/', pathNot: '\\.test\\.ts$' },
      to: { path: '^operator/', pathNot: '^operator/src/(store|model|ports|schema|runtime)/' },
    },
    {
      name: 'controllers-know-no-server',
      severity: 'error',
      from: { path: '^operator/src/(controllers|manager)/', pathNot: '\\.test\\.ts$' },
      to: { path: '^operator/src/api/|node_modules/(express|undici)/' },
    },
    {
      name: 'agent-shares-model-schema-ports',
      comment:
        'main.ts and its adapters also use the Kubernetes transport and the system adapters.',
      severity: 'error',
      from: { path: '^agent-daemonset/src/', pathNot: '\\.test\\.ts$|/main\\.ts$|/adapters/' },
      to: { path: '^operator/src/(?!model|schema|ports)' },
    },
    {
      name: 'client-shares-model-and-schema',
      comment: 'It is for other people: thin, without dependencies, and not tied to the operator.',
      severity: 'error',
      from: { path: '^client/', pathNot: '\\.test\\.ts$' },
      to: { pathNot: '^client/|^operator/src/(model|schema)/', dependencyTypesNot: ['core'] },
    },
    {
      name: 'command-shares-model-and-schema',
      comment: 'It is installed without the operator.',
      severity: 'error',
      from: { path: '^cli/', pathNot: '\\.test\\.ts$' },
      to: {
        pathNot: '^cli/|^operator/src/(model|schema)/|node_modules/(commander|js-yaml)/',
        dependencyTypesNot: ['core'],
      },
    },
    {
      name: 'console-shares-what-controllers-stand-on',
      comment:
        'Its server has the transport, the bounds on readers and the like from the operator, and decides nothing with it.',
      severity: 'error',
      from: { path: '^console/server/', pathNot: '\\.test\\.ts$' },
      to: { path: '^operator/src/(manager|controllers|allocator|state|journal|uninstall)/' },
    },
    {
      name: 'console-pages-know-no-server',
      comment: 'What browsers run has types, and pure rules that the operator follows too.',
      severity: 'error',
      from: {
        path: '^console/(web/|words/|[^/]+\\.ts$)',
        pathNot: '\\.test\\.ts$|/dev/|/build[^/]*$',
      },
      to: { path: '^console/server/|^operator/src/(?!model|schema|state|ports)|^client/' },
    },
    {
      name: 'console-adapters-are-constructed-in-main',
      severity: 'error',
      from: { path: '^console/server/(?!main\\.ts|kube/)', pathNot: '\\.test\\.ts$' },
      to: { path: '^operator/src/(store|telemetry)/' },
    },
    {
      name: 'product-knows-no-tests',
      severity: 'error',
      from: {
        path: '^(operator|agent-daemonset|client|cli|console)/',
        pathNot: '\\.test\\.ts$|\\.test/|testdata',
      },
      to: { path: '^(test|local-cluster)/' },
    },
    {
      name: 'programs-declare-their-dependencies',
      comment: "Add the package to `dependencies` in the package.json of the program's folder.",
      severity: 'error',
      from: {
        path: '^(operator|agent-daemonset|console|local-cluster|images/fetcher|cli|client)/',
        pathNot: '\\.test\\.ts$|^console/web/(dev/|build\\.mjs$)',
      },
      to: { path: 'node_modules/', dependencyTypesNot: ['npm', 'type-only'] },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    parser: 'swc',
    // Its parser reads no JSX: what .tsx files may import stands in .oxlintrc.json.
    exclude: { path: 'testdata|\\.tsx$' },
  },
};
