// When `mezzo doctor` and the console take a service or its rollout for stuck.

/** Longer than the default delay of reclaim and the default grace period of its victims. */
export const WAIT_MS = 2 * 60_000;
/** The time that a Pod gets to become ready: the default progress deadline of a Deployment. */
export const START_MS = 10 * 60_000;
