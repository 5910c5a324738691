import { errorMessage } from '../../../common/model/errorMessage.ts';
import { capital } from '../../words/capital.ts';
import { showToast } from '../actions/showToast.ts';
import { logOut, session } from '../data/api.ts';
import { liveFailure, lostSince, operatorState } from '../data/live.ts';
import { now } from '../data/now.ts';
import { useOverview } from '../data/overview.ts';
import { applyTimeZone, isUtc } from '../data/timeZone.ts';
import { areKeysOn, isHelpOpen, switchKeys } from '../keys/keys.ts';
import { PanelButton } from '../parts/panelButton.tsx';
import { hrefOf } from '../route/route.ts';
import { type LiveText, liveText } from './liveText.ts';
import { Search } from './search.tsx';
import { applyTheme, THEMES, theme } from './theme.ts';

export const useLive = (): LiveText =>
  liveText({
    nowMs: now.value,
    operator: operatorState.value,
    lostSince: lostSince.value,
    failure: liveFailure.value,
  });

function Live() {
  const { isLive, short, text } = useLive();
  const { error } = useOverview();
  if (error !== undefined && operatorState.value === undefined)
    return <span class="live away">not live</span>;
  return (
    <span class={isLive ? 'live at-600' : 'live away'} title={text} role="status">
      {short}
    </span>
  );
}

const TimeZoneChoice = () => (
  <label class="check">
    <input
      type="checkbox"
      checked={isUtc.value}
      onChange={({ currentTarget }) => applyTimeZone(currentTarget.checked)}
    />
    Times in UTC instead of local time
  </label>
);

/** Menu with the user and the settings of this browser. */
function UserMenu() {
  const who = session.value;
  if (!who) return null;
  return (
    <PanelButton
      title={<span class="cut">{who.user.replace(/^system:serviceaccount:/, '')}</span>}
      label="User and settings"
      button={{ class: 'button plain who' }}
    >
      {() => (
        <>
          <p>
            <span class="muted">Logged in to {who.cluster} as</span>
            <br />
            {who.user}
          </p>
          <label>
            Colours
            <select
              class="field"
              value={theme.value}
              onChange={({ currentTarget }) =>
                applyTheme(THEMES.find((candidate) => candidate === currentTarget.value))
              }
            >
              {THEMES.map((choice) => (
                <option key={choice} value={choice}>
                  {choice === 'system' ? 'System default' : capital(choice)}
                </option>
              ))}
            </select>
          </label>
          <TimeZoneChoice />
          <label class="check">
            <input
              type="checkbox"
              checked={areKeysOn.value}
              onChange={({ currentTarget }) => switchKeys(currentTarget.checked)}
            />
            <span>
              Shortcuts such as <kbd>/</kbd> and <kbd>g</kbd> <kbd>j</kbd>
            </span>
          </label>
          <div class="actions">
            <button type="button" class="button" onClick={() => (isHelpOpen.value = true)}>
              All keys
            </button>
            <button
              type="button"
              class="button"
              onClick={() =>
                void logOut().catch((error: unknown) => showToast(errorMessage(error)))
              }
            >
              Log out
            </button>
          </div>
        </>
      )}
    </PanelButton>
  );
}

export const Top = ({ toggleMenu }: { readonly toggleMenu: () => void }) => (
  <header class="top">
    <button type="button" class="button plain menu-button" aria-label="Pages" onClick={toggleMenu}>
      <svg viewBox="0 0 16 12" aria-hidden="true">
        <path d="M0 1h16M0 6h16M0 11h16" stroke="currentColor" stroke-width="1.5" />
      </svg>
    </button>
    <a class="name at-600" href={hrefOf('')}>
      Mezzo
    </a>
    <span class="muted at-900">{session.value?.cluster}</span>
    <Search />
    <span class="grow at-600" />
    {isUtc.value ? <span class="muted">UTC</span> : null}
    <Live />
    <UserMenu />
  </header>
);
