/** The family of an IP address, as Mesos names it. */
export const ipFamily = (ip: string): 'IPv4' | 'IPv6' => (ip.includes(':') ? 'IPv6' : 'IPv4');

/** Returns `host:port` as in a URL, with brackets around an IPv6 address. */
export const joinHostPort = (host: string, port: number): string =>
  host.includes(':') && !host.startsWith('[') ? `[${host}]:${port}` : `${host}:${port}`;

/**
 * Returns the host to pass to Node's `listen`. As in Go, `0.0.0.0` stands for all addresses of both
 * families. Node listens on these if it gets no host, and falls back to IPv4 where IPv6 is off.
 */
export const listenHost = (host: string | undefined): string | undefined =>
  host === '0.0.0.0' ? undefined : host;

/** Adds the port to an address that has none. An IPv6 address has a port only after brackets. */
export const withDefaultPort = (address: string, port: number): string =>
  /^([^:]*|\[.*\]):\d+$/.test(address) ? address : joinHostPort(address, port);
