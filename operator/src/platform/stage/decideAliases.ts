import type { Service } from '../../../../common/schema/kubeObjects.ts';
import { serviceNamesOf } from '../../jobs/discovery/servicesOf.ts';
import { isAlias, isKeptByStage, nameOf, type StageFacts } from './rules/facts.ts';
import { baseFault } from './rules/stageChecks.ts';

export type AliasWrite =
  | { readonly kind: 'create'; readonly name: string; readonly target: string }
  | { readonly kind: 'retarget'; readonly service: Service; readonly target: string }
  /** `release`: a user applied a Service over the alias, and it becomes the user's. */
  | { readonly kind: 'delete' | 'release'; readonly service: Service };

export interface AliasPlan {
  readonly writes: readonly AliasWrite[];
  /** Number of aliases after the writes. */
  readonly count: number;
}

/** `kubectl apply` adds the selector to an alias, but leaves the type that the manifest omits. */
const isUntouchedAlias = (service: Service): boolean =>
  isAlias(service) && service.spec.selector === undefined;

/** The names that never lead to the base. A job has its names whether or not it works. */
const ownNames = ({ stage, services, serviceJobs, adhocJobs }: StageFacts): ReadonlySet<string> =>
  new Set([
    ...[...serviceJobs.map(nameOf), ...(stage.spec.overrides ?? [])].flatMap((name) =>
      serviceNamesOf('ServiceJob', name),
    ),
    ...adhocJobs.flatMap((job) => serviceNamesOf('AdhocJob', nameOf(job))),
    ...services.filter((service) => !isUntouchedAlias(service)).map(nameOf),
  ]);

/** Returns the names that the stage puts over its base. The two Services of a job count once. */
export function overriddenNames(facts: StageFacts): readonly string[] {
  const own = ownNames(facts);
  const replaced = facts.baseServices.filter((service) => own.has(nameOf(service)));
  const jobs = facts.stage.spec.base === undefined ? [] : facts.serviceJobs;
  const names = [...new Set([...replaced, ...jobs].map(nameOf))];
  const secondary = new Set(names.flatMap((name) => serviceNamesOf('ServiceJob', name).slice(1)));
  return names.filter((name) => !secondary.has(name)).toSorted();
}

/**
 * Gives each Service of the base an alias, unless the stage has that name itself. An alias in the
 * base passes its target on, so a chain of stages needs one DNS hop.
 */
export function decideAliases(facts: StageFacts, clusterDomain: string): AliasPlan {
  const own = ownNames(facts);
  const aliases = facts.services.filter(isUntouchedAlias);
  const targetOf = (service: Service): string =>
    (isAlias(service) ? service.spec.externalName : undefined) ??
    `${nameOf(service)}.${service.metadata.namespace}.svc.${clusterDomain}`;
  const wanted = new Map(
    (baseFault(facts) === undefined ? facts.baseServices : aliases)
      .filter((service) => !own.has(nameOf(service)))
      .map((service) => [nameOf(service), targetOf(service)]),
  );
  const changes = facts.services.filter(isKeptByStage).flatMap((service): AliasWrite[] => {
    const target = wanted.get(nameOf(service));
    if (!isUntouchedAlias(service)) return [{ kind: 'release', service }];
    if (target === undefined) return [{ kind: 'delete', service }];
    return target === service.spec.externalName ? [] : [{ kind: 'retarget', service, target }];
  });
  const existing = new Set(aliases.map(nameOf));
  const creations = [...wanted]
    .filter(([name]) => !existing.has(name))
    .map(([name, target]): AliasWrite => ({ kind: 'create', name, target }));
  return { writes: [...changes, ...creations], count: wanted.size };
}
