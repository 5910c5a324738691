/** The layer rules. ARCHITECTURE.md describes the modules; test/unit/gates.test.ts breaks each rule. */

/** The modules of `common/` and of the operator. A module imports only modules above it in this list. */
const MODULES = [
  'common/model',
  'common/ports',
  'common/schema',
  'common/explain',
  'common/manifests',
  'common/system',
  'common/kube',
  'common/http',
  'common/access',
  'operator/src/allocator',
  'operator/src/runtime',
  'operator/src/tasks',
  'operator/src/capacity',
  'operator/src/sharing',
  'operator/src/placement',
  'operator/src/reservations',
  'operator/src/offers',
  'operator/src/scheduler',
  'operator/src/workloads',
  'operator/src/notifications',
  'operator/src/jobs',
  'operator/src/guests',
  'operator/src/mesos',
  'operator/src/platform',
  'operator/src/whatIf',
  'operator/src/views',
  'operator/src/mesosAdmin',
  'operator/src/journal',
  'operator/src/api',
  'operator/src/manager',
  'operator/src/commands',
];

/** The folders of the scheduler. Each imports the module's top level and the folders above it here. */
const SCHEDULER_FOLDERS = [
  'records',
  'holds',
  'frameworks',
  'queue',
  'obstacles',
  'shares',
  'evictions',
  'passes',
  'ownPods',
  'revocation',
  'answers',
  'placeholders',
];

/** Programs import `common/`, never each other. */
const PROGRAMS =
  'operator|agent-daemonset|console|cli|client|local-cluster|images/fetcher|images/runner';

/** Code without I/O. `.oxlintrc.json` bans the clock and randomness in the same files. */
const PURE = [
  '^common/(model|explain)/',
  '^operator/src/allocator/',
  '^operator/src/sharing/',
  '^operator/src/placement/(?!gather/)',
  '^operator/src/.*/(rules/|decide[^/]*\\.ts$)',
].join('|');

/** Implementations of ports. Only a `main.ts` and the operator's commands construct them. */
const ADAPTERS = [
  '^common/kube/',
  '^common/system/(system[A-Z]\\w*|httpWebhook|logger|requestOnce|tunnel)\\.ts$',
  '^operator/src/journal/store/(?!journalPlace)',
  '^operator/src/views/metrics\\.ts$',
].join('|');

const TESTS = '\\.test\\.ts$';
const inModules = (modules) => `^(${modules.join('|')})/`;

/** A rule for source files. Tests are exempt. */
const rule = (name, comment, from, to) => ({
  name,
  comment,
  severity: 'error',
  from: { path: from.path, pathNot: [TESTS, from.pathNot ?? []].flat() },
  to,
});

const moduleRules = MODULES.map((module, index) =>
  rule(
    `module-${module.split('/').at(-1)}`,
    'A module imports only modules above it in MODULES.',
    { path: inModules([module]) },
    { path: `^(common|${PROGRAMS})/`, pathNot: inModules(MODULES.slice(0, index + 1)) },
  ),
);

const SCHEDULER = '^operator/src/scheduler/';
const schedulerRules = ['', ...SCHEDULER_FOLDERS].map((folder, index) =>
  rule(
    `scheduler-${folder || 'top'}`,
    'A folder of the scheduler imports only folders above it in SCHEDULER_FOLDERS.',
    { path: folder === '' ? `${SCHEDULER}[^/]+$` : `${SCHEDULER}${folder}/` },
    {
      path: `${SCHEDULER}[^/]+/`,
      pathNot: `${SCHEDULER}(${SCHEDULER_FOLDERS.slice(0, index).join('|')})/`,
    },
  ),
);

const structureRules = [
  rule(
    'folders-are-modules',
    'Add the new folder to MODULES and to ARCHITECTURE.md.',
    { path: '^(common|operator/src)/[^/]+/', pathNot: inModules(MODULES) },
    {},
  ),
  rule(
    'shared-job-code-imports-no-kind',
    'The folder of a kind passes its own parts to the shared controller.',
    { path: '^operator/src/jobs/(shared|gang)/' },
    { path: '^operator/src/jobs/', pathNot: '^operator/src/jobs/(shared|gang)/' },
  ),
  rule(
    'kinds-of-work-stand-side-by-side',
    'Move what jobs, guests and frameworks share to operator/src/workloads.',
    { path: '^operator/src/(jobs|guests|mesos)/' },
    { path: '^operator/src/(jobs|guests|mesos)/', pathNot: '^operator/src/$1/' },
  ),
  rule(
    'programs-do-not-import-each-other',
    'Move shared code to common/. Only an example framework uses `mezzo/client`.',
    { path: `^(${PROGRAMS})/`, pathNot: '^local-cluster/examples/' },
    { path: `^(${PROGRAMS})/`, pathNot: '^$1/' },
  ),
  rule(
    'product-imports-no-tests-or-tools',
    'Tests, benchmarks and generators are not shipped.',
    { path: `^(common|sandbox|${PROGRAMS})/` },
    { path: '^(test|bench|tools)/' },
  ),
  rule(
    'programs-declare-their-dependencies',
    "Add the package to `dependencies` in the package.json of the program's folder.",
    { path: `^(common|sandbox|${PROGRAMS})/`, pathNot: '^console/web/build\\.mjs$' },
    { path: 'node_modules/', dependencyTypesNot: ['npm', 'type-only'] },
  ),
  rule(
    'oracles-import-no-operator',
    "An oracle that uses the operator's code shares its faults.",
    {
      path: '^test/simulation/(model|safety|progress|swarm/judges|owner)/',
      pathNot: '/runStory\\.ts$',
    },
    { path: '^operator/' },
  ),
  { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
];

/** The sandbox is the operator with other adapters. */
const sandboxRules = [
  rule(
    'sandbox-is-the-last-module',
    'No program contains the Kubernetes in memory. The command loads the sandbox and the preview by their paths.',
    { path: `^(common|${PROGRAMS})/` },
    { path: '^sandbox/' },
  ),
  rule(
    'sandbox-runs-only-the-operator',
    'Move shared code to common/.',
    { path: '^sandbox/' },
    { path: `^(${PROGRAMS})/`, pathNot: '^operator/' },
  ),
  rule(
    'sandbox-composes-the-operator-in-one-file',
    'Use the operator through Leader, or in the preview through copiedOperator.ts.',
    { path: '^sandbox/', pathNot: '^sandbox/(leader|preview/copiedOperator)\\.ts$' },
    { path: '^operator/' },
  ),
  rule(
    'simulated-kubernetes-stands-alone',
    'Oracles trust it, so it imports only common/, the API server and rfc6902.',
    { path: '^sandbox/([^/]+)/', pathNot: '^sandbox/preview/' },
    { pathNot: '^(common|sandbox/fakeApi|sandbox/$1)/|node_modules/rfc6902/' },
  ),
];

const purityRules = [
  rule(
    'decisions-do-no-io',
    'A decision is a pure function: no Node module, client, server, cache or adapter.',
    { path: PURE },
    {
      path: [
        '^node:',
        '^common/(system|kube|http|access)/',
        '^operator/src/runtime/(?!rules/)',
        '^operator/src/placement/gather/',
        'node_modules/(?!zod|cron-parser|re2js)',
      ],
    },
  ),
  rule(
    'allocator-imports-only-the-model',
    'The allocator can be read and measured alone.',
    { path: '^operator/src/allocator/' },
    { pathNot: '^(operator/src/allocator|common/model)/' },
  ),
  {
    name: 'allocator-engine-is-private',
    comment: 'Use the engine through IncrementalAllocator.',
    severity: 'error',
    from: { pathNot: '^(operator/src/allocator|test/support)/' },
    to: { path: '^operator/src/allocator/engine/' },
  },
  rule(
    'adapters-are-constructed-in-main',
    'Other code receives a port, so that it runs in the simulation.',
    {
      path: '^(operator/src|console/server|agent-daemonset/src)/',
      pathNot: [
        ADAPTERS,
        '/main\\.ts$',
        '^(operator/src/commands|console/server/kube|agent-daemonset/src/adapters)/',
      ],
    },
    { path: ADAPTERS },
  ),
  rule(
    'only-the-api-knows-http',
    'Modules below api/ receive and return values.',
    {
      path: inModules(
        MODULES.slice(
          MODULES.indexOf('operator/src/allocator'),
          MODULES.indexOf('operator/src/api'),
        ),
      ),
      pathNot: ADAPTERS,
    },
    { path: '^common/http/|node_modules/(express|undici)/' },
  ),
];

/** What browsers, `mezzo/client` and the command may load. */
const sizeRules = [
  rule(
    'model-ports-and-schema-stay-light',
    'These modules are loaded by browsers, the client library and the CLI.',
    { path: '^common/(model|ports|schema)/' },
    { pathNot: '^common/|node_modules/(zod|cron-parser|protobufjs|re2js)/' },
  ),
  rule(
    'client-stays-light',
    'The client library is installed by framework authors.',
    { path: '^client/' },
    {
      pathNot: '^client/|^common/(model/|schema/|http/(reasons|recordReader)\\.ts$)',
      dependencyTypesNot: ['core'],
    },
  ),
  rule(
    'command-stays-light',
    'It is installed without the dependencies of the other programs.',
    { path: '^cli/' },
    {
      pathNot: [
        '^cli/',
        '^common/(model/|schema/|explain/|manifests/|system/(decodeText|endWithReader|manifestFiles|programVersion|userFile)\\.ts$)',
        'node_modules/(commander|js-yaml)/',
      ],
      dependencyTypesNot: ['core'],
    },
  ),
  rule(
    'pages-know-no-server',
    'Browsers load only types and pure rules.',
    { path: '^console/(web/|words/|[^/]+\\.ts$)', pathNot: '/build[^/]*$' },
    { path: '^console/server/|^common/(?!model|schema|explain|ports|manifests)' },
  ),
];

// biome-ignore lint/style/noDefaultExport: dependency-cruiser loads its configuration from the default export
export default {
  forbidden: [
    ...moduleRules,
    ...schedulerRules,
    ...structureRules,
    ...sandboxRules,
    ...purityRules,
    ...sizeRules,
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    parser: 'swc',
    // The parser reads no JSX, so .oxlintrc.json restricts the imports of .tsx files.
    exclude: { path: 'testdata|\\.tsx$' },
  },
};
