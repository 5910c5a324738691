import type { Json } from '../wire/protobuf.ts';
import type { Fault, StreamHistory } from '../wrongServer.ts';
import { calls, events, offers, type Proof, resources, silent } from './fault.ts';

const offersIn = (event: Json): readonly Json[] =>
  ((event['offers'] as Json | undefined)?.['offers'] as readonly Json[] | undefined) ?? [];
const resourcesOf = (offer: Json): readonly Json[] =>
  (offer['resources'] as readonly Json[] | undefined) ?? [];
const isReserved = (resource: Json): boolean => resource['reservations'] !== undefined;
const isVolume = (resource: Json): boolean => resource['disk'] !== undefined;

/**
 * Adds every matching resource that was ever offered to the offer, even resources that are in use.
 */
const withAllEver = (
  offer: Json,
  { events: all }: StreamHistory,
  isMeant: (resource: Json) => boolean,
): Json => {
  const here = new Set(resourcesOf(offer).map((resource) => JSON.stringify(resource)));
  const ever = all.flatMap(offersIn).flatMap(resourcesOf).filter(isMeant);
  const gone = ever.filter((resource) => !here.has(JSON.stringify(resource)));
  return { ...offer, resources: [...resourcesOf(offer), ...gone] };
};

const withFilter =
  (refuse_seconds: number) =>
  (body: Json): Json => ({
    ...body,
    filters: { refuse_seconds },
  });

/**
 * Keeps only the last constraint of each group. The suite adds that constraint to restrict a rule
 * to its host.
 */
const onlyTheHost = (body: Json): Json => {
  const constraints = body['offer_constraints'] as
    | { role_constraints: Record<string, { groups: { attribute_constraints: Json[] }[] }> }
    | undefined;
  const role_constraints = Object.fromEntries(
    Object.entries(constraints?.role_constraints ?? {}).map(([role, { groups }]) => [
      role,
      {
        groups: groups.map((group) => ({
          attribute_constraints: group.attribute_constraints.slice(-1),
        })),
      },
    ]),
  );
  return { ...body, offer_constraints: { role_constraints } };
};

/**
 * Corrects an invalid update so that the server applies it, but still reports the update as
 * rejected.
 */
const refusedAndDone: Fault = {
  ...calls('UPDATE_FRAMEWORK', (body) => ({
    ...body,
    framework_info: { ...(body['framework_info'] as Json), user: 'root' },
  })),
  status: (status, { call }) => (call?.['type'] === 'UPDATE_FRAMEWORK' ? 400 : status),
};

/** Drops OFFERS events after a given number of them. */
const offersOnly = (limit: number): Fault =>
  events('OFFERS', (_body, event, { events: all }) =>
    all.filter((seenEvent) => seenEvent['type'] === 'OFFERS').length >= limit ? [] : [event],
  );

/**
 * Faults for §1.5, §1.9, §1.11 and §1.12: the content, recipients and timing of offers;
 * reservations and volumes.
 */
export const OFFER_PROOFS: readonly Proof[] = [
  {
    wrong: 'offers do not say where the agent is',
    breaks: ['1.5/offer'],
    report: /url\.scheme http; got nothing/,
    fault: offers(({ url: _hidden, ...offer }) => offer),
  },
  {
    wrong: 'resources are in the form the framework does not know',
    breaks: ['1.5/old-form', '1.5/new-form'],
    report: /allocation_info nothing|expected role nothing/,
    fault: resources((resource) => ({
      ...resource,
      role: 'x',
      allocation_info: resource['allocation_info'] ?? { role: 'x' },
    })),
  },
  {
    wrong: 'more is offered than there is',
    breaks: ['1.5/once-at-a-time'],
    report: /at most \d+ cpus of/,
    fault: resources((resource) =>
      resource['name'] === 'cpus' ? { ...resource, scalar: { value: 1e6 } } : resource,
    ),
  },
  {
    wrong: 'revocable resources are offered to everybody',
    breaks: ['1.6/revocable-only-when-asked'],
    report: /no revocable resource/,
    fault: resources((resource) => [resource, { ...resource, revocable: {} }]),
  },
  {
    wrong: 'offers are for another role',
    breaks: ['1.7/roles-change', '1.9/revive-one-role', '1.10/role-added'],
    report: /expected roles? /,
    fault: offers((offer) => ({ ...offer, allocation_info: { role: 'another' } })),
  },
  {
    wrong: 'offers name another host',
    breaks: ['1.11/constraint-one-host'],
    report: /expected hostname/,
    fault: offers((offer, { stream }) => (stream === 1 ? offer : { ...offer, hostname: 'else' })),
  },
  {
    wrong: 'nothing is offered',
    breaks: [
      '1.11/constraint-hostname-not-equals',
      '1.11/constraint-hostname-exists',
      '1.11/constraint-hostname-matches-all',
      '1.11/constraint-attribute-not-exists',
      '1.11/constraint-groups',
    ],
    report: /an offer within/,
    fault: silent('OFFERS'),
  },
  {
    wrong: 'what one stream was offered is never offered on the next',
    breaks: [
      '1.7/offers-anew',
      '1.7/teardown-kills',
      '1.7/disconnect-frees-offers',
      '1.8/freed-at-the-end',
      '1.11/per-framework',
    ],
    report: /an offer within/,
    fault: silent('OFFERS', 2),
  },
  {
    wrong: 'what was offered once is not offered again',
    breaks: [
      '1.12/offers-recovered',
      '1.12/reserve',
      '1.12/reserve-unfiltered',
      '2.13/reserve-resources',
    ],
    report: /an offer within/,
    fault: offersOnly(1),
  },
  {
    wrong: 'what a task leaves is not offered',
    breaks: ['1.11/bigger'],
    report: /an offer within/,
    fault: offersOnly(2),
  },
  {
    wrong: 'filters are not kept',
    breaks: ['1.11/default', '1.11/negative', '1.11/seconds', '1.11/for-ever'],
    report: /no offer for/,
    fault: calls('DECLINE', withFilter(0)),
  },
  {
    wrong: 'what an ACCEPT leaves is offered at once',
    breaks: ['1.11/accept-leftovers'],
    report: /no offer for/,
    fault: calls('ACCEPT', withFilter(0)),
  },
  {
    wrong: 'every filter holds for an hour',
    breaks: ['1.11/zero', '1.9/suppress-stranger'],
    report: /an offer within/,
    fault: calls('DECLINE', withFilter(3_600)),
  },
  {
    wrong: 'every ACCEPT filters for an hour',
    breaks: ['1.11/accept-nothing'],
    report: /an offer within/,
    fault: calls('ACCEPT', withFilter(3_600)),
  },
  {
    wrong: 'min_allocatable_resources is ignored',
    breaks: ['1.11/min-allocatable'],
    report: /no offer for/,
    fault: calls('SUBSCRIBE', (body) => {
      const { offer_filters: _ignored, ...framework_info } = body['framework_info'] as Json;
      return { ...body, framework_info };
    }),
  },
  {
    wrong: 'offer constraints are ignored',
    breaks: [
      '1.11/constraint-hostname-equals-none',
      '1.11/constraint-hostname-matches-whole',
      '1.11/constraint-hostname-not-matches',
      '1.11/constraint-attribute-exists',
    ],
    report: /no offer for/,
    fault: calls('SUBSCRIBE', onlyTheHost),
  },
  {
    wrong: 'SUPPRESS is forgotten',
    breaks: ['1.9/suppress-revive'],
    report: /no offer for/,
    fault: calls('SUPPRESS', () => undefined),
  },
  {
    wrong: 'SUPPRESS is for all roles',
    breaks: ['1.9/suppress-one-role'],
    report: /an offer within/,
    fault: calls('SUPPRESS', () => ({})),
  },
  {
    wrong: 'REVIVE ignores the roles',
    breaks: ['1.9/revive-stranger'],
    report: /no offer for/,
    fault: calls('REVIVE', () => ({})),
  },
  {
    wrong: 'REVIVE is forgotten',
    breaks: ['1.9/revive-clears-filters'],
    report: /an offer within/,
    fault: calls('REVIVE', () => undefined),
  },
  {
    wrong: 'suppressed roles are ignored at SUBSCRIBE',
    breaks: ['1.9/subscribed-suppressed'],
    report: /no offer for/,
    fault: calls('SUBSCRIBE', ({ suppressed_roles: _ignored, ...body }) => body),
  },
  {
    wrong: 'who suppressed a role once stays suppressed',
    breaks: ['1.10/unsuppressed-clears-filters'],
    report: /an offer within/,
    fault: calls('UPDATE_FRAMEWORK', (body) => ({ suppressed_roles: ['*'], ...body })),
  },
  {
    wrong: 'an update that is refused is made nevertheless',
    breaks: ['1.10/all-or-nothing'],
    report: /no RESCIND/,
    fault: refusedAndDone,
  },
  {
    wrong: 'operations that must be refused are reported as finished',
    breaks: [
      '1.12/offers-operation-error',
      '1.12/reserve-static',
      '1.12/reserve-other-role',
      '1.12/reserve-too-much',
      '1.12/reserve-source',
      '1.12/unreserve-*',
      '1.12/create-unreserved',
      '1.12/create-without-persistence',
      '1.12/destroy-*',
      '1.12/create-same-id',
      '1.12/create-read-only',
      '1.12/create-host-path',
      '1.12/create-shared-unable',
      '1.12/grow-too-much',
      '1.12/grow-unreserved',
      '1.12/shrink-to-nothing',
    ],
    report: /state OPERATION_ERROR; got OPERATION_FINISHED/,
    fault: events('UPDATE_OPERATION_STATUS', ({ status }) => ({
      status: { ...(status as Json), state: 'OPERATION_FINISHED' },
    })),
  },
  {
    wrong: 'operations are reported as unsupported',
    breaks: ['1.12/operation-feedback', '1.12/reconcile-operations-unknown'],
    report: /state OPERATION_\w+; got OPERATION_UNSUPPORTED/,
    fault: events('UPDATE_OPERATION_STATUS', ({ status }) => ({
      status: { ...(status as Json), state: 'OPERATION_UNSUPPORTED' },
    })),
  },
  {
    wrong: 'reservations for one role are offered to others',
    breaks: ['1.12/reserve-kept-from-others', '2.13/reserve-kept-from-others'],
    report: /reserved cpus in it 0; got [1-9]/,
    fault: offers((offer, passed) =>
      passed.stream === 1 ? offer : withAllEver(offer, passed, isReserved),
    ),
  },
  {
    wrong: 'volumes are not shown',
    breaks: ['1.12/create-destroy', '1.12/grow-shrink', '2.13/volumes'],
    report: /an offer within/,
    fault: resources((resource) => (isVolume(resource) ? [] : resource)),
  },
  {
    wrong: 'volumes are offered while they are held, or hidden',
    breaks: ['1.12/volume-held', '1.12/shared-volume-hidden'],
    report: /volumes (on offer|in it) 0; got [1-9]/,
    fault: offers((offer, passed) => withAllEver(offer, passed, isVolume)),
  },
  {
    wrong: 'shared volumes are not marked',
    breaks: ['1.12/shared-volume'],
    report: /the mark of a shared resource/,
    fault: resources(({ shared: _unmarked, ...resource }) => resource),
  },
];
