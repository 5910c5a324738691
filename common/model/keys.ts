/** The key of a namespaced object. */
export interface NamespacedKey {
  readonly namespace: string;
  readonly name: string;
}

/** Parses `namespace/name`. A missing part is empty. */
export function parseKey(key: string): NamespacedKey {
  const [namespace = '', name = ''] = key.split('/');
  return { namespace, name };
}

/** Parses `kind/namespace/name`, as `jobKeyOf` writes it. A missing part is empty. */
export function parseJobKey(key: string): NamespacedKey & { readonly kind: string } {
  const [kind = '', namespace = '', name = ''] = key.split('/');
  return { kind, namespace, name };
}

/** The key by which the API server finds an object. A cluster-scoped object has no namespace. */
export function keyOf({
  metadata: { name, namespace },
}: {
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
}): { readonly name: string; readonly namespace?: string } {
  return namespace === undefined ? { name } : { name, namespace };
}
