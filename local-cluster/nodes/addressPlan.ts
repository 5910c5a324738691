/** The addresses of one cluster's network, which nodeNetwork.ts draws. */
export interface AddressPlan {
  /** Contains all the other addresses. */
  readonly range: string;
  readonly serviceCidr: string;
  readonly clusterCidr: string;
  readonly podCidr: (index: number) => string;
  /** Returns an address on the bridge that joins this machine and the nodes. */
  readonly onBridge: (host: number) => string;
  /** Returns the arguments of `ip addr add` for such an address. */
  readonly assignment: (address: string) => readonly string[];
  /** The option of `ip` that selects the family. */
  readonly familyFlag: string;
  readonly forwardingFile: string;
}

export type IpFamily = 'IPv4' | 'IPv6';

/** `site` is a number up to 255 that no other cluster of this machine uses. */
export const ADDRESS_PLANS: Readonly<Record<IpFamily, (site: number) => AddressPlan>> = {
  IPv4: (site) => ({
    range: `10.${site}.0.0/16`,
    serviceCidr: `10.${site}.128.0/20`,
    clusterCidr: `10.${site}.0.0/17`,
    podCidr: (index) => `10.${site}.${index}.0/24`,
    onBridge: (host) => `10.${site}.255.${host}`,
    assignment: (address) => [`${address}/24`],
    familyFlag: '-4',
    forwardingFile: '/proc/sys/net/ipv4/ip_forward',
  }),
  IPv6: (site) => ({
    range: `fd6d:657a:${site}::/48`,
    serviceCidr: `fd6d:657a:${site}:128::/112`,
    clusterCidr: `fd6d:657a:${site}::/56`,
    podCidr: (index) => `fd6d:657a:${site}:${index.toString(16)}::/64`,
    onBridge: (host) => `fd6d:657a:${site}:255::${host}`,
    // No program can listen on an address while duplicate address detection runs.
    assignment: (address) => [`${address}/64`, 'nodad'],
    familyFlag: '-6',
    forwardingFile: '/proc/sys/net/ipv6/conf/all/forwarding',
  }),
};

/** Returns the address that ends in `last`, in a range such as `10.96.0.0/16` or `fd00::/112`. */
export const addressIn = (cidr: string, last: number): string =>
  cidr.replace(/\d*\/\d+$/, String(last));
