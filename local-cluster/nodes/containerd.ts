import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { ipFamily } from '../../common/model/addresses.ts';
import { PAUSE_IMAGE } from '../images/baseImages.ts';
import { exec, tryExec } from '../support/exec.ts';
import { type Lifetime, type ManagedProcess, startProcess } from '../support/managedProcess.ts';
import { waitForStart } from '../support/waitForStart.ts';
import type { PacketFilter } from './packetFilter.ts';
import type { CgroupDriver } from './systemdSlices.ts';

export interface ContainerdOptions {
  readonly dir: string;
  readonly lifetime: Lifetime;
  /** Prefix that runs a command on the node. */
  readonly prefix: readonly string[];
  readonly binaries: { containerd: string; ctr: string; runc: string; cni: string; nft: string };
  readonly podCidr: string;
  readonly packetFilter: PacketFilter;
  /** The cgroup driver, which must be the same as the kubelet's. */
  readonly cgroupDriver: CgroupDriver;
}

export interface Containerd {
  readonly process: ManagedProcess;
  /** Socket path in the node's folder, so that it is also reachable from outside the node. */
  readonly socket: string;
  importImage(tarPath: string): Promise<void>;
}

/** Timeout of an image import, which can take minutes on a slow disk. */
const IMPORT_TIMEOUT_MS = 15 * 60_000;
/** Maximum length of a Unix socket path. */
const MAX_SOCKET_PATH = 103;

/** Starts a node's containerd with its own root, network plugins and a pinned pause image. */
export async function startContainerd(options: ContainerdOptions): Promise<Containerd> {
  const { dir, binaries } = options;
  const socket = join(dir, 'containerd.sock');
  if (socket.length > MAX_SOCKET_PATH) {
    throw new Error(`${socket} is too long for a socket; set MEZZO_CACHE to a shorter folder`);
  }
  const cniConfig = join(dir, 'cni');
  await mkdir(cniConfig, { recursive: true });
  await writeFile(join(cniConfig, '10-mezzo.conflist'), cniConflist(options));
  const config = join(dir, 'containerd.toml');
  await writeFile(config, await containerdConfig(socket, cniConfig, options));
  // `nft` is for the network plugin that forwards host ports.
  const { containerd, runc, nft } = binaries;
  const bin = [dirname(containerd), dirname(runc), dirname(nft), process.env['PATH'] ?? ''];
  const child = await startProcess({
    name: 'containerd',
    command: binaries.containerd,
    args: ['--config', config],
    dir,
    lifetime: options.lifetime,
    prefix: options.prefix,
    env: { ...process.env, PATH: bin.join(delimiter) },
  });
  const ctr = ['--address', socket, '--namespace', 'k8s.io'];
  const answers = async () =>
    existsSync(socket) && (await tryExec(binaries.ctr, [...ctr, 'version'])).code === 0
      ? true
      : undefined;
  await waitForStart('containerd', answers, { processes: [child] });
  const importImage = async (tarPath: string) => {
    const args = [...ctr, 'images', 'import', tarPath];
    await exec(binaries.ctr, args, { timeoutMs: IMPORT_TIMEOUT_MS });
  };
  return { process: child, socket, importImage };
}

/** Configuration differences between containerd 1.x, which Debian ships, and 2.x. */
const CONFIG_FORMATS = {
  1: {
    version: 2,
    disabled: ['io.containerd.internal.v1.tracing'],
    runtime: `plugins.'io.containerd.grpc.v1.cri'`,
    runtimeSettings: `sandbox_image = '${PAUSE_IMAGE}'`,
    imageSettings: '',
    cniPrograms: (dir: string) => `bin_dir = '${dir}'`,
  },
  2: {
    version: 3,
    disabled: ['io.containerd.internal.v1.tracing', 'io.containerd.nri.v1.nri'],
    runtime: `plugins.'io.containerd.cri.v1.runtime'`,
    runtimeSettings: '',
    imageSettings: `[plugins.'io.containerd.cri.v1.images'.pinned_images]\n  sandbox = '${PAUSE_IMAGE}'`,
    cniPrograms: (dir: string) => `bin_dirs = ['${dir}']`,
  },
} as const;

async function containerdConfig(
  socket: string,
  cniConfig: string,
  { binaries, cgroupDriver }: ContainerdOptions,
): Promise<string> {
  const isOld = / v?1\.\d/.test(await exec(binaries.containerd, ['--version']));
  const format = CONFIG_FORMATS[isOld ? 1 : 2];
  const { runtime } = format;
  // The node has its own /var/lib and /run, see nodeNamespace.ts.
  return `version = ${format.version}
root = '/var/lib/containerd'
state = '/run/containerd'
disabled_plugins = ${JSON.stringify(format.disabled)}

[grpc]
  address = '${socket}'

[plugins.'io.containerd.internal.v1.opt']
  path = '/var/lib/containerd-opt'

${format.imageSettings}

[${runtime}]
  ${format.runtimeSettings}
  # Where a machine may not lower oom_score_adj, runc would fail without this.
  restrict_oom_score_adj = true
  [${runtime}.cni]
    ${format.cniPrograms(binaries.cni)}
    conf_dir = '${cniConfig}'
  [${runtime}.containerd]
    default_runtime_name = 'runc'
    [${runtime}.containerd.runtimes.runc]
      runtime_type = 'io.containerd.runc.v2'
      [${runtime}.containerd.runtimes.runc.options]
        BinaryName = '${binaries.runc}'
        SystemdCgroup = ${cgroupDriver === 'systemd'}
`;
}

/**
 * Returns the CNI configuration. It uses routed links (ptp) instead of a bridge, so that Services
 * work without the kernel's br_netfilter.
 */
function cniConflist({ podCidr, packetFilter }: ContainerdOptions): string {
  return JSON.stringify({
    cniVersion: '1.0.0',
    name: 'mezzo',
    plugins: [
      {
        type: 'ptp',
        ipMasq: false,
        ipam: {
          type: 'host-local',
          dataDir: '/run/cni',
          ranges: [[{ subnet: podCidr }]],
          routes: [{ dst: ipFamily(podCidr) === 'IPv6' ? '::/0' : '0.0.0.0/0' }],
        },
      },
      { type: 'portmap', capabilities: { portMappings: true }, backend: packetFilter },
    ],
  });
}
