/** An inclusive range of ports. */
export interface PortRange {
  readonly begin: number;
  readonly end: number;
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
