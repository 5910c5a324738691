export interface Rule {
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly verbs: readonly string[];
}

export interface Subject {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
}

/** The rules that one binding gives to one subject. */
export interface Grant {
  readonly binding: string;
  /** Undefined for a ClusterRoleBinding. */
  readonly namespace: string | undefined;
  readonly subject: Subject;
  readonly rules: readonly Rule[];
}

export interface Request {
  /** One of the verbs suffices. */
  readonly verbs: readonly string[];
  readonly group: string;
  readonly resource: string;
  readonly namespace?: string | undefined;
}

const covers = (allowed: readonly string[] | undefined, wanted: string): boolean =>
  allowed?.some((entry) => entry === wanted || entry === '*') === true;

/** True if the grant allows the request for at least one name. */
export const allows = ({ rules, namespace }: Grant, request: Request): boolean =>
  (namespace === undefined || namespace === request.namespace) &&
  rules.some(
    ({ apiGroups, resources, verbs }) =>
      covers(apiGroups, request.group) &&
      covers(resources, request.resource) &&
      request.verbs.some((verb) => covers(verbs, verb)),
  );

export const subjectTitle = ({ kind, name, namespace }: Subject): string =>
  `${kind} ${kind === 'ServiceAccount' ? `${namespace}/` : ''}${name}`;

/** Returns the grants of a service account, with those of its groups. */
export function grantsOfAccount(
  grants: readonly Grant[],
  namespace: string,
  name: string,
): readonly Grant[] {
  const titles = new Set([
    `ServiceAccount ${namespace}/${name}`,
    `User system:serviceaccount:${namespace}:${name}`,
    `Group system:serviceaccounts:${namespace}`,
    'Group system:serviceaccounts',
    'Group system:authenticated',
  ]);
  return grants.filter(({ subject }) => titles.has(subjectTitle(subject)));
}

const ADMIT: Request = { verbs: ['admit'], group: 'mezzo.dev', resource: 'podsets' };
const OF_CONTROL_PLANE = /^(eks:|system:(?!(un)?authenticated$|anonymous$|serviceaccounts$))/;

/**
 * Returns the grants of people who are not Mezzo's administrators, and of the service accounts in
 * `tenants`. Other service accounts are taken for controllers that the administrators have installed.
 */
export function grantsOfUsers(
  grants: readonly Grant[],
  tenants: ReadonlySet<string | undefined>,
): readonly Grant[] {
  const admins = new Set(
    grants.filter((grant) => allows(grant, ADMIT)).map(({ subject }) => subjectTitle(subject)),
  );
  return grants.filter(({ subject }) => {
    const { kind, name, namespace } = subject;
    const home =
      kind === 'ServiceAccount' ? namespace : /^system:serviceaccounts?:([^:]+)/.exec(name)?.[1];
    const isUser = home === undefined ? !OF_CONTROL_PLANE.test(name) : tenants.has(home);
    return isUser && !admins.has(subjectTitle(subject));
  });
}
