/** In a smaller cluster a search is cheap, and follows every change. */
const MIN_AGENTS = 200;
const LONGEST_MS_PER_AGENT = 4;

/**
 * Returns when a group whose searches have found nothing may search again. A large cluster changes
 * before every pass, and each search reads every agent. The delay is half of the time spent in vain
 * so far, and at most 20 s with 5,000 agents.
 */
export function decideRetryMs(
  { firstMs, lastMs }: { readonly firstMs: number; readonly lastMs: number },
  agents: number,
): number {
  if (agents < MIN_AGENTS) return lastMs;
  return lastMs + Math.min((lastMs - firstMs) / 2, agents * LONGEST_MS_PER_AGENT);
}
