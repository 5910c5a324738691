// Catalog of the binaries that local clusters and tests need. Each entry gives a version and the
// ways to get the binary: official release, package or build.
import { DEBIAN_UNITS } from './debian/recipes.ts';
import { chooseKubernetes, KUBERNETES_VERSIONS, minorVersion } from './kubernetesVersions.ts';
import type { GoRecipe, Unit } from './types.ts';

const ETCD = '3.6.5';
const CONTAINERD = '2.4.2';
const RUNC = '1.5.2';
const CNI = '1.9.1';
const COREDNS = '1.15.0';
const METRICS_SERVER = '0.9.0';
const KWOK = '0.8.0';
const KUEUE = '0.17.8';
const HELM = { version: '4.3.1', packaged: '4.2.0' };
const HELM3 = { version: '3.22.0', packaged: '3.19.0' };
const KUBECONFORM = '0.8.0';
const HELM_UNITTEST = '1.1.2';
const ACTIONLINT = '1.7.12';
const PROMETHEUS = '2.42.0';
const MESOS_GO = '0.0.11';

/** One module for all Kubernetes clients, so that their shared packages are compiled once. */
const TOOLS = 'tools';

/** The programs of Kubernetes, and the conda-forge package of each. */
const KUBERNETES_PROGRAMS = {
  'kube-apiserver': 'kubernetes-server',
  'kube-controller-manager': 'kubernetes-server',
  'kube-scheduler': 'kubernetes-server',
  'kube-proxy': 'kubernetes-node',
  kubelet: 'kubernetes-node',
  kubectl: 'kubernetes-client',
} as const;

function kubernetesUnits(version: string): readonly Unit[] {
  const known = KUBERNETES_VERSIONS.find((row) => row.version === version);
  const ldflags = ['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version']
    .flatMap((variable) => [
      `-X ${variable}.gitVersion=v${version}`,
      `-X ${variable}.gitMajor=1`,
      `-X ${variable}.gitMinor=${minorVersion(version)}`,
      `-X ${variable}.gitTreeState=clean`,
    ])
    .join(' ');
  return Object.entries(KUBERNETES_PROGRAMS).map(([name, condaName]) => {
    const url = `https://dl.k8s.io/v{version}/bin/{os}/{arch}/${name}`;
    const build = go(`kubernetes-${version}`, { [name]: `k8s.io/kubernetes/cmd/${name}` }, ldflags);
    return {
      name,
      version,
      files: [name],
      download: { url, checksumUrl: `${url}.sha256` },
      // A version that is not in the table may still be on conda-forge, so try the package.
      ...(known?.hasPackage !== false && { conda: { name: condaName, version } }),
      ...(known?.hasBuild === true && { build }),
    };
  });
}

function helm(name: string, { version, packaged }: typeof HELM): Unit {
  const url = 'https://get.helm.sh/helm-v{version}-{os}-{arch}.tar.gz';
  const module = `helm.sh/helm/v${version.split('.')[0]}`;
  return {
    name,
    version,
    files: ['helm'],
    download: { url, checksumUrl: `${url}.sha256sum`, members: { helm: '{os}-{arch}/helm' } },
    conda: { name: 'kubernetes-helm', version: packaged },
    build: go(
      TOOLS,
      { helm: `${module}/cmd/helm` },
      `-X ${module}/internal/version.version=v${version}`,
    ),
  };
}

function go(group: string, packages: GoRecipe['packages'], ldflags = ''): GoRecipe {
  return { group, packages, ldflags, inlines: group !== TOOLS };
}

const GITHUB = 'https://github.com';
const CONTAINERD_MODULE = 'github.com/containerd/containerd/v2';
const CNI_MODULE = 'github.com/containernetworking/plugins';
const CNI_FILES = ['bridge', 'loopback', 'ptp', 'host-local', 'portmap'] as const;

const etcd: Unit = {
  name: 'etcd',
  version: ETCD,
  files: ['etcd'],
  download: {
    url: `${GITHUB}/etcd-io/etcd/releases/download/v{version}/etcd-v{version}-{os}-{arch}.tar.gz`,
    checksumUrl: `${GITHUB}/etcd-io/etcd/releases/download/v{version}/SHA256SUMS`,
    members: { etcd: 'etcd-v{version}-{os}-{arch}/etcd' },
  },
  debian: { packages: ['etcd-server'], files: { etcd: 'usr/bin/etcd' }, libraries: 'host' },
  build: go('etcd', { etcd: 'go.etcd.io/etcd/server/v3' }),
};

const containerdFiles = ['containerd', 'containerd-shim-runc-v2', 'ctr'] as const;
const containerdUrl = `${GITHUB}/containerd/containerd/releases/download/v{version}/containerd-static-{version}-{os}-{arch}.tar.gz`;
const containerd: Unit = {
  name: 'containerd',
  version: CONTAINERD,
  files: containerdFiles,
  download: {
    url: containerdUrl,
    checksumUrl: `${containerdUrl}.sha256sum`,
    members: Object.fromEntries(containerdFiles.map((file) => [file, `bin/${file}`])),
  },
  debian: {
    packages: ['containerd'],
    files: Object.fromEntries(containerdFiles.map((file) => [file, `usr/bin/${file}`])),
    libraries: 'host',
  },
  build: go(
    'containerd',
    Object.fromEntries(containerdFiles.map((file) => [file, `${CONTAINERD_MODULE}/cmd/${file}`])),
    `-X ${CONTAINERD_MODULE}/version.Version=v${CONTAINERD}`,
  ),
};

/**
 * runc is not taken from conda-forge: that package needs a newer libseccomp than many machines
 * have.
 */
const runc: Unit = {
  name: 'runc',
  version: RUNC,
  files: ['runc'],
  download: {
    url: `${GITHUB}/opencontainers/runc/releases/download/v{version}/runc.{arch}`,
    checksumUrl: `${GITHUB}/opencontainers/runc/releases/download/v{version}/runc.sha256sum`,
  },
  debian: { packages: ['runc'], files: { runc: 'usr/sbin/runc' }, libraries: 'host' },
  build: {
    group: 'runc',
    packages: { runc: 'github.com/opencontainers/runc' },
    // Static, so that the machine needs no libseccomp.
    tags: 'seccomp netgo osusergo',
    ldflags: `-linkmode external -extldflags -static -X main.version=${RUNC}`,
    cgoDebian: ['libseccomp-dev', 'libseccomp2'],
  },
};

const cniUrl = `${GITHUB}/containernetworking/plugins/releases/download/v{version}/cni-plugins-{os}-{arch}-v{version}.tgz`;
/**
 * The conda-forge and Debian 12 packages are not used, because they cannot forward host ports with
 * nftables.
 */
const cni: Unit = {
  name: 'cni',
  version: CNI,
  files: CNI_FILES,
  download: {
    url: cniUrl,
    checksumUrl: `${cniUrl}.sha256`,
    members: Object.fromEntries(CNI_FILES.map((file) => [file, `./${file}`])),
  },
  build: go(
    'cni',
    {
      bridge: `${CNI_MODULE}/plugins/main/bridge`,
      loopback: `${CNI_MODULE}/plugins/main/loopback`,
      ptp: `${CNI_MODULE}/plugins/main/ptp`,
      'host-local': `${CNI_MODULE}/plugins/ipam/host-local`,
      portmap: `${CNI_MODULE}/plugins/meta/portmap`,
    },
    `-X ${CNI_MODULE}/pkg/utils/buildversion.BuildVersion=v${CNI}`,
  ),
};

const corednsUrl = `${GITHUB}/coredns/coredns/releases/download/v{version}/coredns_{version}_{os}_{arch}.tgz`;
/** Built with four of its sixty plugins, see go/coredns/main.go. */
const coredns: Unit = {
  name: 'coredns',
  version: COREDNS,
  files: ['coredns'],
  download: {
    url: corednsUrl,
    checksumUrl: `${corednsUrl}.sha256`,
    members: { coredns: 'coredns' },
  },
  conda: { name: 'coredns', version: '1.8.4' },
  build: go('coredns', { coredns: '.' }),
};

/** Used by the autoscaling tests. It is always built, because it is released only as an image. */
const metricsServer: Unit = {
  name: 'metrics-server',
  version: METRICS_SERVER,
  files: ['metrics-server'],
  build: go(TOOLS, { 'metrics-server': 'sigs.k8s.io/metrics-server/cmd/metrics-server' }),
};

const kwokUrl = `${GITHUB}/kubernetes-sigs/kwok/releases/download/v{version}/kwok-{os}-{arch}`;
const kwok: Unit = {
  name: 'kwok',
  version: KWOK,
  files: ['kwok'],
  download: { url: kwokUrl, checksumUrl: `${kwokUrl}.sha256` },
  build: go(
    TOOLS,
    { kwok: 'sigs.k8s.io/kwok/cmd/kwok' },
    `-X sigs.k8s.io/kwok/pkg/consts.Version=v${KWOK}`,
  ),
};

/**
 * Only `bench:share` uses Kueue. It is released only as an image, and has a module of its own so that
 * it is built with the libraries that its authors chose.
 */
const kueue: Unit = {
  name: 'kueue',
  version: KUEUE,
  files: ['kueue'],
  build: go('kueue', { kueue: 'sigs.k8s.io/kueue/cmd/kueue' }),
};

/** Only drills use these controllers, which are released only as images. */
const drilledController = (name: string, version: string, main: string): Unit => ({
  name,
  version,
  files: [name],
  build: { ...go(name, { [name]: main }), inlines: false },
});

const kubeconform: Unit = {
  name: 'kubeconform',
  version: KUBECONFORM,
  files: ['kubeconform'],
  download: {
    url: `${GITHUB}/yannh/kubeconform/releases/download/v{version}/kubeconform-{os}-{arch}.tar.gz`,
    checksumUrl: `${GITHUB}/yannh/kubeconform/releases/download/v{version}/CHECKSUMS`,
    members: { kubeconform: 'kubeconform' },
  },
  build: go(TOOLS, { kubeconform: 'github.com/yannh/kubeconform/cmd/kubeconform' }),
};

const helmUnittest: Unit = {
  name: 'helm-unittest',
  version: HELM_UNITTEST,
  files: ['untt'],
  download: {
    url: `${GITHUB}/helm-unittest/helm-unittest/releases/download/v{version}/helm-unittest-{os}-{arch}-{version}.tgz`,
    checksumUrl: `${GITHUB}/helm-unittest/helm-unittest/releases/download/v{version}/helm-unittest-checksum.sha`,
    members: { untt: 'untt' },
  },
  build: go(TOOLS, { untt: 'github.com/helm-unittest/helm-unittest/cmd/helm-unittest' }),
};

const actionlintRelease = `${GITHUB}/rhysd/actionlint/releases/download/v{version}/actionlint_{version}`;
const actionlint: Unit = {
  name: 'actionlint',
  version: ACTIONLINT,
  files: ['actionlint'],
  download: {
    url: `${actionlintRelease}_{os}_{arch}.tar.gz`,
    checksumUrl: `${actionlintRelease}_checksums.txt`,
    members: { actionlint: 'actionlint' },
  },
  conda: { name: 'actionlint', version: ACTIONLINT },
  build: go('actionlint', { actionlint: 'github.com/rhysd/actionlint/cmd/actionlint' }),
};

const prometheus: Unit = {
  name: 'prometheus',
  version: PROMETHEUS,
  files: ['prometheus', 'promtool'],
  download: {
    url: `${GITHUB}/prometheus/prometheus/releases/download/v{version}/prometheus-{version}.{os}-{arch}.tar.gz`,
    checksumUrl: `${GITHUB}/prometheus/prometheus/releases/download/v{version}/sha256sums.txt`,
    members: {
      prometheus: 'prometheus-{version}.{os}-{arch}/prometheus',
      promtool: 'prometheus-{version}.{os}-{arch}/promtool',
    },
  },
  debian: {
    packages: ['prometheus'],
    files: { prometheus: 'usr/bin/prometheus', promtool: 'usr/bin/promtool' },
    libraries: 'host',
  },
};

/**
 * Holds namespaces and reaps orphans. Kubernetes releases its own only as an image. catatonit, which
 * Podman uses for the same purpose, does this when it is started with `PAUSE_FLAG`.
 */
const pause: Unit = {
  name: 'pause',
  version: '1',
  files: ['pause'],
  debian: { packages: ['catatonit'], files: { pause: 'usr/bin/catatonit' }, libraries: 'static' },
  build: go('pause', { pause: '.' }),
};

export const PAUSE_FLAG = '-P';

const mesosGoFiles = ['example-scheduler', 'example-executor', 'msh'] as const;
const MESOS_GO_COMMANDS = 'github.com/mesos/mesos-go/api/v1/cmd';
/** Third-party frameworks for the tests; they have no releases, only sources. */
const mesosGo: Unit = {
  name: 'mesos-go',
  version: MESOS_GO,
  files: mesosGoFiles,
  build: {
    group: 'mesos-go',
    packages: Object.fromEntries(
      mesosGoFiles.map((file) => [file, `${MESOS_GO_COMMANDS}/${file}`]),
    ),
    // msh needs cgo for terminal handling. Link statically, so that the executor runs in any image.
    tags: 'netgo osusergo',
    ldflags: '-linkmode external -extldflags -static',
    cgoDebian: [],
  },
};

/** All units except the Kubernetes programs, which depend on the chosen version. */
const UNITS = [
  etcd,
  containerd,
  runc,
  cni,
  coredns,
  metricsServer,
  kwok,
  kueue,
  drilledController('karpenter', '1.14.1', 'sigs.k8s.io/karpenter/kwok'),
  drilledController('jobset', '0.12.0', 'sigs.k8s.io/jobset'),
  drilledController('lws', '0.10.0', 'sigs.k8s.io/lws/cmd'),
  drilledController('kuberay', '1.5.0', 'github.com/ray-project/kuberay/ray-operator'),
  drilledController('mpi-operator', '0.8.2', 'github.com/kubeflow/mpi-operator/cmd/mpi-operator'),
  helm('helm', HELM),
  helm('helm3', HELM3),
  kubeconform,
  helmUnittest,
  actionlint,
  prometheus,
  pause,
  mesosGo,
  ...DEBIAN_UNITS,
] as const satisfies readonly Unit[];

/** Maps each asset to its unit and to its file within the unit (`.` means the whole folder). */
export const ASSETS = {
  etcd: ['etcd', 'etcd'],
  'kube-apiserver': ['kube-apiserver', 'kube-apiserver'],
  'kube-controller-manager': ['kube-controller-manager', 'kube-controller-manager'],
  'kube-proxy': ['kube-proxy', 'kube-proxy'],
  'kube-scheduler': ['kube-scheduler', 'kube-scheduler'],
  kubectl: ['kubectl', 'kubectl'],
  kubelet: ['kubelet', 'kubelet'],
  containerd: ['containerd', 'containerd'],
  'containerd-shim-runc-v2': ['containerd', 'containerd-shim-runc-v2'],
  ctr: ['containerd', 'ctr'],
  runc: ['runc', 'runc'],
  cni: ['cni', '.'],
  coredns: ['coredns', 'coredns'],
  'metrics-server': ['metrics-server', 'metrics-server'],
  kwok: ['kwok', 'kwok'],
  kueue: ['kueue', 'kueue'],
  karpenter: ['karpenter', 'karpenter'],
  jobset: ['jobset', 'jobset'],
  lws: ['lws', 'lws'],
  kuberay: ['kuberay', 'kuberay'],
  'mpi-operator': ['mpi-operator', 'mpi-operator'],
  helm: ['helm', 'helm'],
  helm3: ['helm3', 'helm'],
  kubeconform: ['kubeconform', 'kubeconform'],
  'helm-unittest': ['helm-unittest', 'untt'],
  actionlint: ['actionlint', 'actionlint'],
  prometheus: ['prometheus', 'prometheus'],
  promtool: ['prometheus', 'promtool'],
  busybox: ['busybox', 'busybox'],
  lua: ['lua', 'lua'],
  zsh: ['zsh', 'zsh'],
  fish: ['fish', 'fish'],
  'qemu-aarch64': ['qemu', 'qemu-aarch64'],
  'qemu-x86_64': ['qemu', 'qemu-x86_64'],
  nft: ['nft', 'nft'],
  pause: ['pause', 'pause'],
  initdb: ['postgresql', 'initdb'],
  postgres: ['postgresql', 'postgres'],
  'example-scheduler': ['mesos-go', 'example-scheduler'],
  'example-executor': ['mesos-go', 'example-executor'],
  msh: ['mesos-go', 'msh'],
} as const satisfies Record<string, readonly [unit: string, file: string]>;

export type AssetName = keyof typeof ASSETS;

export const ASSET_NAMES = Object.keys(ASSETS) as readonly AssetName[];

/** Each takes minutes to build, and no test uses it. */
const FOR_BENCHMARKS_AND_DRILLS: ReadonlySet<AssetName> = new Set([
  'kueue',
  'karpenter',
  'jobset',
  'lws',
  'kuberay',
  'mpi-operator',
]);

/** The assets that the tests use. */
export const TEST_ASSETS = ASSET_NAMES.filter((name) => !FOR_BENCHMARKS_AND_DRILLS.has(name));

export function isAssetName(name: string): name is AssetName {
  return Object.hasOwn(ASSETS, name);
}

/** The unit that holds an asset, for a cluster with this version of Kubernetes. */
export function unitOf(asset: AssetName, kubernetes = chooseKubernetes()): Unit {
  const unit = [...UNITS, ...kubernetesUnits(kubernetes)].find(
    ({ name }) => name === ASSETS[asset][0],
  );
  if (unit === undefined) throw new Error(`asset ${asset} names a unit that is not in the catalog`);
  return unit;
}
