/**
 * Whether an address equals an entry of `allowed` or is a path below it:
 * `https://gate.example.com/web` allows `…/web` and `…/web/x`, not `…/website`. Scheme, host and
 * port must be the same.
 */
export function isAllowedAddress(allowed: readonly string[], address: string): boolean {
  const asked = URL.parse(address);
  if (asked === null || asked.username !== '' || asked.password !== '') return false;
  return allowed.some((entry) => {
    const root = URL.parse(entry);
    if (root === null || root.origin !== asked.origin) return false;
    const path = root.pathname.replace(/\/$/, '');
    return asked.pathname === path || asked.pathname.startsWith(`${path}/`);
  });
}
