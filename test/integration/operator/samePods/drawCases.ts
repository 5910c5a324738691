import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { DEVICES, VOLUMES } from './claims.ts';
import { PodCase, type Variants } from './podCase.ts';
import {
  NODE_AFFINITY,
  NODE_SELECTORS,
  NODE_STATES,
  POD_AFFINITY,
  POD_ANTI_AFFINITY,
  PORTS,
  SPREAD,
  SYSTEMS,
  TOLERATIONS,
} from './rules.ts';
import { INIT_CONTAINERS, POD_RESOURCES, PRIORITY, RESOURCES, RUNTIME_CLASSES } from './sizes.ts';

export const OWN_GATE = 'example.com/wait';
export const SECOND_SCHEDULER = 'second';

/**
 * The fields that scheduling reads, in the order in which a case applies them. The comments name
 * the plugins. `schedulingGroup` is left out, because each case has one Pod.
 * Source: Kubernetes 1.37 `pkg/scheduler/framework/plugins`.
 */
const FIELDS: Readonly<Record<string, Variants>> = {
  'containers.resources': RESOURCES, // noderesources
  initContainers: INIT_CONTAINERS,
  resources: POD_RESOURCES,
  runtimeClassName: RUNTIME_CLASSES,
  nodeSelector: NODE_SELECTORS, // nodeaffinity
  nodeAffinity: NODE_AFFINITY,
  os: SYSTEMS,
  podAffinity: POD_AFFINITY, // interpodaffinity
  podAntiAffinity: POD_ANTI_AFFINITY,
  topologySpreadConstraints: SPREAD, // podtopologyspread
  tolerations: TOLERATIONS, // tainttoleration
  'tolerated node state': NODE_STATES, // nodeunschedulable
  ports: PORTS, // nodeports
  volumes: VOLUMES, // volumebinding, volumerestrictions, volumezone, nodevolumelimits
  resourceClaims: DEVICES, // dynamicresources
  priority: PRIORITY, // queuesort, defaultpreemption
  // schedulinggates, nodename
  binding: {
    schedulingGates: ({ spec }) => Object.assign(spec, { schedulingGates: [{ name: OWN_GATE }] }),
    schedulerName: ({ spec }) => Object.assign(spec, { schedulerName: SECOND_SCHEDULER }),
    nodeName: ({ spec, node }) => Object.assign(spec, { nodeName: node.name }),
  },
};

const CHOICES = Object.entries(FIELDS).map(([field, variants]) =>
  Object.entries(variants).map(([name, apply]) => ({ title: `${field}: ${name}`, apply })),
);

export const VARIANTS = CHOICES.flat().map(({ title }) => title);

export interface DrawnCase {
  readonly id: string;
  readonly variants: readonly string[];
  /** Returns the same Pod and nodes for any namespace. */
  readonly draftIn: (namespace: string) => PodCase;
}

/** Returns a case for each variant, and then `mixed` cases that combine about four fields. */
export function drawCases(seed: string, mixed: number): readonly DrawnCase[] {
  const rng = createSeededRng(`same-pods-${seed}`);
  const mix = () =>
    CHOICES.flatMap((all) =>
      all.length > 0 && rng.int(4) === 0 ? (all[rng.int(all.length)] ?? []) : [],
    );
  const lists = [...CHOICES.flat().map((one) => [one]), ...Array.from({ length: mixed }, mix)];
  return lists.map((list, index) => ({
    id: `case${index}`,
    variants: list.map(({ title }) => title),
    draftIn(namespace) {
      const draft = new PodCase(`case${index}`, namespace, createSeededRng(`${seed}-${index}`));
      draft.hasController = draft.pick(true, false);
      draft.spec['restartPolicy'] = draft.pick('Always', 'Never');
      for (const { apply } of list) apply(draft);
      return draft;
    },
  }));
}
