import { Resolver } from 'node:dns/promises';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ipFamily } from '../../common/model/addresses.ts';
import { ensureAssets } from '../assets/ensure.ts';
import type { AssetOptions } from '../assets/types.ts';
import type { ControlPlane } from '../controlPlane.ts';
import { type ManagedProcess, startProcess } from '../support/managedProcess.ts';
import { waitForStart } from '../support/waitForStart.ts';
import type { NodeNetwork } from './nodeNetwork.ts';

/** Starts CoreDNS beside the nodes. */
export async function startDns(
  cluster: ControlPlane,
  { dnsAddress, enter }: NodeNetwork,
  assets?: AssetOptions,
): Promise<ManagedProcess> {
  const { coredns } = await ensureAssets(['coredns'], assets);
  const config = join(cluster.dir, 'Corefile');
  await writeFile(config, corefile(dnsAddress, cluster.kubeconfigPath));
  return startProcess({
    name: 'coredns',
    command: coredns,
    args: ['-conf', config],
    dir: cluster.dir,
    lifetime: cluster.lifetime,
    prefix: enter,
  });
}

export async function awaitDns(child: ManagedProcess, { dnsAddress }: NodeNetwork): Promise<void> {
  const resolver = new Resolver({ timeout: 1_000, tries: 1 });
  resolver.setServers([dnsAddress]);
  const lookUp = ipFamily(dnsAddress) === 'IPv6' ? 'resolve6' : 'resolve4';
  const answers = async () => (await resolver[lookUp](API_SERVER)).length > 0 || undefined;
  await waitForStart('the cluster DNS', answers, { processes: [child] });
}

const API_SERVER = 'kubernetes.default.svc.cluster.local';

/**
 * Returns the CoreDNS configuration. Names outside the cluster get NXDOMAIN, because Pods cannot
 * reach those hosts anyway. Without that response, some programs wait for seconds.
 */
const corefile = (address: string, kubeconfigPath: string): string => `cluster.local in-addr.arpa {
  bind ${address}
  errors
  kubernetes {
    kubeconfig ${kubeconfigPath}
  }
}
. {
  bind ${address}
  template ANY ANY {
    rcode NXDOMAIN
  }
}
`;
