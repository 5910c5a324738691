import { groupBy } from '../../../common/model/groupBy.ts';
import { hasSystemName } from '../inventory/systemNames.ts';
import type { ClusterFacts, NamespaceRecord, SurveyedPod } from './facts.ts';

export interface Member extends NamespaceRecord {
  readonly pods: readonly SurveyedPod[];
}

/** The namespaces that have one value of the label `groupBy`, or else a single namespace. */
export interface Team {
  readonly name: string;
  readonly isLabelled: boolean;
  readonly members: readonly Member[];
}

/** The user's label outranks a guess from the name. Mezzo never gates `kube-*` or its own namespace. */
function isSystem({ name, pods }: Member, isLabelled: boolean): boolean {
  if (name.startsWith('kube-') || pods.some((pod) => pod.isMezzo)) return true;
  if (isLabelled) return false;
  return hasSystemName(name) || (pods.length > 0 && pods.every((pod) => pod.isSystem));
}

function membersOf({ namespaces, pods, only }: ClusterFacts): readonly Member[] {
  const podsIn = groupBy(pods.items, ({ namespace }) => namespace);
  const records = new Map(namespaces.items.map((record) => [record.name, record]));
  const names = only === undefined ? [...new Set([...records.keys(), ...podsIn.keys()])] : [only];
  return names
    .toSorted()
    .map((name) => ({ name, labels: {}, ...records.get(name), pods: podsIn.get(name) ?? [] }));
}

/** Returns the value of a label; empty if the namespace has none. */
export const teamLabelOf = ({ labels }: NamespaceRecord, key = ''): string =>
  Object.hasOwn(labels, key) ? (labels[key] ?? '') : '';

/** Divides the namespaces into teams, the labelled ones first, and those of the system. */
export function decideTeams(facts: ClusterFacts): {
  readonly teams: readonly Team[];
  readonly system: readonly Member[];
} {
  const labelOf = (member: Member): string => teamLabelOf(member, facts.groupBy);
  const all = membersOf(facts);
  const system = new Set(all.filter((member) => isSystem(member, labelOf(member) !== '')));
  const byLabel = groupBy(
    all.filter((member) => !system.has(member)),
    labelOf,
  );
  const teams = [
    ...[...byLabel].flatMap(([name, members]) =>
      name === '' ? [] : { name, isLabelled: true, members },
    ),
    ...(byLabel.get('') ?? []).map((member) => ({
      name: member.name,
      isLabelled: false,
      members: [member],
    })),
  ];
  return { teams, system: [...system] };
}

export const podsOf = (members: readonly Member[]): readonly SurveyedPod[] =>
  members.flatMap(({ pods }) => pods);
