import type { KubeObject } from '../../objects.ts';
import type { Grant, Rule, Subject } from '../rbac.ts';
import { kindOf, type List } from './lister.ts';

interface Role extends KubeObject {
  readonly rules?: readonly Rule[] | null;
}

interface Binding extends KubeObject {
  readonly roleRef: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly Subject[];
}

export async function gatherGrants(list: List): Promise<readonly Grant[]> {
  const ofBothScopes = async <T>(plural: string) =>
    (
      await Promise.all(
        [plural, `cluster${plural}`].map((name) =>
          list<T>(kindOf('rbac.authorization.k8s.io', name)),
        ),
      )
    ).flat();
  const [roles, bindings] = await Promise.all([
    ofBothScopes<Role>('roles'),
    ofBothScopes<Binding>('rolebindings'),
  ]);
  const rulesOf = new Map(
    roles.map(({ metadata: { namespace = '', name }, rules }) => [`${namespace}/${name}`, rules]),
  );
  return bindings.flatMap(({ metadata: { name, namespace }, roleRef, subjects = [] }) => {
    const rules = rulesOf.get(`${roleRef.kind === 'Role' ? namespace : ''}/${roleRef.name}`) ?? [];
    return subjects.map((subject) => ({
      binding: name,
      namespace,
      subject: { namespace, ...subject },
      rules,
    }));
  });
}
