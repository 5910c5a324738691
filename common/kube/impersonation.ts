export type RequestHeaders = Readonly<Record<string, string | string[]>>;

/** The fields of a kubeconfig user that go with `as`. client-node ignores them. */
export interface Impersonation {
  readonly 'as-uid'?: string;
  readonly 'as-groups'?: string[] | null;
  readonly 'as-user-extra'?: Readonly<Record<string, string[]>> | null;
}

/** Source: Kubernetes documentation, "User impersonation". */
export function impersonationHeaders(user: string, written: Impersonation = {}): RequestHeaders {
  const { 'as-uid': uid, 'as-groups': groups, 'as-user-extra': extra } = written;
  const headers: Record<string, string | string[]> = { 'Impersonate-User': user };
  if (uid) headers['Impersonate-Uid'] = uid;
  if (groups?.length) headers['Impersonate-Group'] = groups;
  for (const [key, values] of Object.entries(extra ?? {}))
    headers[`Impersonate-Extra-${encodeURIComponent(key)}`] = values;
  return headers;
}

const isImpersonation = (name: string): boolean => /^impersonate-/i.test(name);

/** A call that impersonates a user of its own must not inherit the kubeconfig's groups. */
export function mergeHeaders(credential: RequestHeaders, call?: RequestHeaders): RequestHeaders {
  if (call === undefined) return credential;
  if (!Object.keys(call).some(isImpersonation)) return { ...credential, ...call };
  const kept = Object.entries(credential).filter(([name]) => !isImpersonation(name));
  return { ...Object.fromEntries(kept), ...call };
}
