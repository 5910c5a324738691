/** An inclusive range of ports. */
export interface PortRange {
  readonly begin: number;
  readonly end: number;
}

/** How files are fetched into sandboxes. */
export interface FetcherConfig {
  /** Image with the fetcher, `/app/fetcher.mjs`. */
  readonly image: string;
  /** Image pull Secrets for the fetcher image, in the frameworks' namespaces. */
  readonly pullSecrets?: readonly string[];
  /**
   * Maximum total bytes downloaded for all URIs of one task. For archives, the unpacked size
   * counts.
   */
  readonly maxBytes: number;
  /** Hosts from which files may be downloaded. If undefined, any host is allowed. */
  readonly allowedHosts?: readonly string[];
}

/** A persistent volume that a launch may use. */
export interface HeldVolume {
  /** Name of the Reservation object that represents the volume. */
  readonly name: string;
  /** Persistence id; unique within a role. */
  readonly id: string;
  readonly role: string;
  readonly shared: boolean;
  readonly sizeBytes: number;
}
