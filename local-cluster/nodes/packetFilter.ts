import { tryExec } from '../support/exec.ts';

/** The packet filter that forwards to Services and host ports. */
export type PacketFilter = 'nftables' | 'iptables';

/**
 * Chooses nftables if the node's kernel supports it for IPv4. `enter` is the prefix that runs a
 * command on the node.
 */
export async function packetFilterOf(enter: readonly string[], nft: string): Promise<PacketFilter> {
  const words: readonly string[] = [...enter, nft, '--check', 'add table ip mezzo'];
  const [command = nft, ...args] = words;
  return (await tryExec(command, args)).code === 0 ? 'nftables' : 'iptables';
}
