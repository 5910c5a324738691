/** The parts of express's router that `routesOf` reads. */
interface Layer {
  readonly name: string;
  readonly handle: { readonly stack?: readonly Layer[] };
  readonly route?: {
    readonly path: string | readonly string[];
    readonly methods: { readonly [method: string]: boolean };
  };
}

/**
 * Returns the routes of a built express app as `METHOD /path`. The paths omit the prefixes at which
 * routers are mounted. An `ALL` route is left out if it only rejects a path's other methods.
 * Middleware can answer requests too, so it is listed as `USE name`.
 */
export function routesOf(app: unknown): readonly string[] {
  const { router } = app as { readonly router: { readonly stack: readonly Layer[] } };
  const all = router.stack.flatMap(routesIn);
  const pathOf = (route: string): string => route.slice(route.indexOf(' '));
  const served = new Set(all.filter((route) => !route.startsWith('ALL ')).map(pathOf));
  return all.filter((route) => !route.startsWith('ALL ') || !served.has(pathOf(route)));
}

function routesIn({ name, handle, route }: Layer): readonly string[] {
  if (route === undefined) return handle.stack?.flatMap(routesIn) ?? [`USE ${name}`];
  return Object.keys(route.methods).flatMap((method) =>
    [route.path].flat().map((path) => `${method.replace('_', '').toUpperCase()} ${path}`),
  );
}
