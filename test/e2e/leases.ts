// An operator exits if it cannot renew its lease for two thirds of the lease's duration, which is
// 10 s by default. A busy machine can stall for longer, and nothing restarts a host process.

/** For tests that delete the lease of an operator that they have killed. */
export const LONG_LEASE = '--lease-seconds=600';

/** For tests that wait until that lease expires. */
export const EXPIRING_LEASE = '--lease-seconds=45';
