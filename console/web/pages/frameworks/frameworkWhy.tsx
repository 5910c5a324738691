import type { RequestedTasks } from '../../../../common/schema/http/frameworkWaits.ts';
import type { OfferReasons } from '../../../wire.ts';
import { timeOf } from '../../../words/times.ts';
import { useLoaded } from '../../data/loaded.ts';
import { Block } from '../../parts/layout.tsx';
import { Answer } from '../../parts/states.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';
import { WhyBlock } from '../job/whyBlock.tsx';

const RoleLink = ({ role }: { readonly role: string }) => (
  <a class="link" href={hrefOf(`roles/${role}`)}>
    {role}
  </a>
);

const Waiting = ({ role, line }: { readonly role: string; readonly line: RequestedTasks }) => (
  <WhyBlock pending={{ ...line, instances: line.tasks }} needs={line.resources}>
    <p class="note">
      One task needs {line.needs}. Requested in <RoleLink role={role} /> since{' '}
      <Clock at={timeOf(line.since) ?? 0} />.
    </p>
  </WhyBlock>
);

const Reasons = ({ roles }: Pick<OfferReasons, 'roles'>) => (
  <>
    {roles.flatMap(({ role, waiting = [] }) =>
      waiting.map((line, at) => <Waiting key={`${role} ${at}`} role={role} line={line} />),
    )}
    <Block title="Why it gets no more offers">
      <ul class="notes">
        {roles.flatMap(({ role, why, notes = [] }) =>
          [why, ...notes].map((text) => (
            <li key={`${role} ${text}`}>
              <span>
                <RoleLink role={role} />: {messageText(text)}.
              </span>
            </li>
          )),
        )}
      </ul>
    </Block>
  </>
);

/** Why a framework's tasks wait, and why it gets no more offers, as in `mezzo framework why`. */
export function FrameworkWhy({ framework }: { readonly framework: string }) {
  const path = `api/why-no-offers?framework=${encodeURIComponent(framework)}`;
  const answer = useLoaded<OfferReasons>(path, { everyMs: 15_000 });
  return (
    // A 404 means that the framework is gone, or the operator is too old.
    <Answer of={answer} what="Checking why the framework gets no offers" missing={null}>
      {({ roles }) => (roles.length === 0 ? null : <Reasons roles={roles} />)}
    </Answer>
  );
}
