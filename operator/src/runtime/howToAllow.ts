interface ForbiddenObject {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** The API server's error message. */
  readonly forbidden?: string | undefined;
}

const CALLER = /User "(?:system:serviceaccount:(?<account>[^"]+)|(?<user>[^"]+))"/;

/**
 * Returns the commands that give Mezzo read access to exactly these objects. Secrets need one
 * command, and ConfigMaps need another.
 */
export function howToAllow(unreadable: readonly ForbiddenObject[], namespace: string): string {
  const [first] = unreadable;
  const refusal = first?.forbidden ?? '';
  const { account, user } = CALLER.exec(refusal)?.groups ?? {};
  if (first === undefined || (account === undefined && user === undefined)) return refusal;
  const names = unreadable.filter(({ kind }) => kind === first.kind).map(({ name }) => name);
  const role = `mezzo-reads-${names.join('-')}`;
  const what = `--resource=${first.kind.toLowerCase()}s --resource-name=${names.join(' --resource-name=')}`;
  const subject = account === undefined ? `--user=${user}` : `--serviceaccount=${account}`;
  return (
    `to allow it, an administrator of namespace ${namespace} runs: ` +
    `kubectl create role ${role} -n ${namespace} --verb=get ${what} && ` +
    `kubectl create rolebinding ${role} -n ${namespace} --role=${role} ${subject}`
  );
}
