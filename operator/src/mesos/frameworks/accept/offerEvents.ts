import type { AgentId, FrameworkId } from '../../../../../common/model/ids.ts';
import type { SchedulerEvent } from '../../../../../common/schema/mesos/event.ts';
import type { FrameworkCallbacks } from '../../../offers/types.ts';
import { seenOffer } from '../registration/inheritedRole.ts';
import type { Registration } from '../registration/registration.ts';
import type { FrameworkHubOptions } from '../types.ts';
import type { Launches } from './launches.ts';
import type { PortBook } from './portBook.ts';
import { wireInverseOffer, wireOffer } from './wireOffer.ts';

export interface OfferEventsOptions extends Pick<FrameworkHubOptions, 'config' | 'scheduling'> {
  readonly nodes: FrameworkHubOptions['world']['nodes'];
  readonly ports: Pick<PortBook, 'onto'>;
  readonly launches: Pick<Launches, 'onOperation' | 'onLaunchFailed'>;
  /** Ids of the framework's executors on the agent. */
  readonly executorsOn: (id: FrameworkId, agent: AgentId) => readonly string[];
  readonly send: (id: FrameworkId, event: SchedulerEvent) => boolean;
  /** Called when a counter in the framework's status has changed. */
  readonly onCounted: (id: FrameworkId) => void;
}

/** Sends the events of the allocation cycle to a framework. */
export function offerEvents(
  registration: Registration,
  options: OfferEventsOptions,
): FrameworkCallbacks {
  const { config, executorsOn, launches, nodes, onCounted, ports, scheduling } = options;
  const { id } = registration.place;
  const send = (event: SchedulerEvent): void => void options.send(id, event);
  const agentPort = config.agentPort;
  return {
    onOffers(offers) {
      registration.offers.sent += offers.length;
      const { capabilities } = registration.profile;
      const wire = offers.map((offer) => {
        const node = nodes.get({ name: offer.agent });
        const executors = executorsOn(id, offer.agent);
        const facts = { node, reservations: scheduling.reservations(), agentPort, executors };
        const seen = seenOffer(registration, offer, () => facts.reservations);
        return ports.onto(wireOffer(seen, id, capabilities, facts), id, offer);
      });
      send({ type: 'OFFERS', offers: { offers: wire } });
      onCounted(id);
    },
    onRescind(offer) {
      registration.offers.rescinded += 1;
      send({ type: 'RESCIND', rescind: { offer_id: { value: offer } } });
      onCounted(id);
    },
    onInverseOffers(offers) {
      const inverse_offers = offers.map((offer) =>
        wireInverseOffer(offer, id, { node: nodes.get({ name: offer.agent }), agentPort }),
      );
      send({ type: 'INVERSE_OFFERS', inverse_offers: { inverse_offers } });
    },
    onRescindInverseOffer: (offer) =>
      send({
        type: 'RESCIND_INVERSE_OFFER',
        rescind_inverse_offer: { inverse_offer_id: { value: offer } },
      }),
    onOperation: (operation, result) => launches.onOperation(id, operation, result),
    onLaunchFailed(task, failure) {
      launches.onLaunchFailed(id, task, failure);
      onCounted(id);
    },
  };
}
