import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Overview } from '../../wire.ts';
import { Toasts } from '../actions/toasts.tsx';
import { followSession, loginFault, session } from '../data/api.ts';
import { maybeSetOperatorState } from '../data/live.ts';
import { useLoaded } from '../data/loaded.ts';
import { OverviewContext } from '../data/overview.ts';
import { KEY_HELP } from '../keys/decideKey.ts';
import { isHelpOpen } from '../keys/keys.ts';
import { AgentPage } from '../pages/agents/agentPage.tsx';
import { AgentsPage } from '../pages/agents/agentsPage.tsx';
import { JobPage } from '../pages/job/jobPage.tsx';
import { JobsPage } from '../pages/jobs/jobsPage.tsx';
import { OverviewPage } from '../pages/overview/overviewPage.tsx';
import { RolesPage } from '../pages/roles/rolesPage.tsx';
import { TaskPage } from '../pages/task/taskPage.tsx';
import { TasksPage } from '../pages/tasks/tasksPage.tsx';
import { lazy } from '../parts/lazy.tsx';
import { Empty, Failure } from '../parts/states.tsx';
import { route } from '../route/navigation.ts';
import { hrefOf, type PageProps, type Route } from '../route/route.ts';
import { Login } from './login.tsx';
import { Rail } from './rail.tsx';
import { Top, useLive } from './top.tsx';

const Unknown = () => (
  <Empty isPage title="There is no such page">
    <a class="link" href={hrefOf('')}>
      Overview
    </a>
  </Empty>
);

const PAGES: { readonly [Name in Route['page']]: ComponentType<PageProps> } = {
  overview: OverviewPage,
  jobs: JobsPage,
  job: JobPage,
  tasks: TasksPage,
  task: TaskPage,
  roles: RolesPage,
  role: lazy<PageProps>(async () => (await import('./rarePages.ts')).RolePage),
  pools: lazy<PageProps>(async () => (await import('./rarePages.ts')).PoolsPage),
  agents: AgentsPage,
  agent: AgentPage,
  frameworks: lazy<PageProps>(async () => (await import('./rarePages.ts')).FrameworksPage),
  framework: lazy<PageProps>(async () => (await import('./rarePages.ts')).FrameworkPage),
  activity: lazy<PageProps>(async () => (await import('./rarePages.ts')).ActivityPage),
  waste: lazy<PageProps>(async () => (await import('./rarePages.ts')).WastePage),
  stages: lazy<PageProps>(async () => (await import('./rarePages.ts')).StagesPage),
  maintenance: lazy<PageProps>(async () => (await import('./rarePages.ts')).MaintenancePage),
  about: lazy<PageProps>(async () => (await import('./rarePages.ts')).AboutPage),
  unknown: Unknown,
};

const OVERVIEW_MS = 5_000;
/**
 * Polling interval for the overview data while another page is open. Other pages need that data
 * only for the counts in the navigation.
 */
const COUNTS_MS = 60_000;

/** The pages whose titles differ from their names in routes. */
const TITLES: { readonly [page: string]: string } = {
  agents: 'nodes',
  stages: 'preview environments',
};

const titleOf = ({ page, params }: Route): string =>
  params['name'] ?? params['pod'] ?? params['agent'] ?? params['role'] ?? TITLES[page] ?? page;

/** Banner that explains why rows are not being updated. The page keeps showing its last data. */
function Away() {
  const { isLive, text } = useLive();
  return isLive ? null : (
    <div class="notice" role="alert">
      {text}
    </div>
  );
}

function Shell() {
  const [isMenuOpen, setMenuOpen] = useState(false);
  const shown = route.value;
  const everyMs = shown.page === 'overview' ? OVERVIEW_MS : COUNTS_MS;
  const overview = useLoaded<Overview>('api/overview', { everyMs });
  const Page = PAGES[shown.page];
  const place = Object.values(shown.params).join('/');
  useEffect(() => {
    if (overview.data) maybeSetOperatorState(overview.data.state);
  }, [overview.data]);
  useEffect(() => {
    document.title = `${titleOf(shown)} · Mezzo`;
  }, [shown]);
  return (
    <OverviewContext.Provider value={overview}>
      <div class="shell">
        <Top toggleMenu={() => setMenuOpen(!isMenuOpen)} />
        <Rail isOpen={isMenuOpen} close={() => setMenuOpen(false)} />
        {/* This element scrolls, so it must be focusable by keyboard even if it contains no link. */}
        <main class="page" tabIndex={0}>
          <Away />
          <Page key={`${shown.page} ${place}`} params={shown.params} />
        </main>
      </div>
      <Toasts />
      <Help />
    </OverviewContext.Provider>
  );
}

/**
 * Root component. When a session ends, the login form is shown instead of the page. The page is
 * only hidden, so that the same user finds it again with all that was typed.
 */
export function App() {
  const [wasHere, setWasHere] = useState(false);
  const who = session.value;
  useEffect(followSession, []);
  useEffect(() => {
    if (who) setWasHere(true);
  }, [who]);
  const fault = loginFault.value;
  if (who === undefined) return fault === '' ? null : <Failure text={fault} />;
  if (who === null && !wasHere)
    return (
      <main>
        <Login />
      </main>
    );
  return (
    <>
      <div hidden={who === null}>
        <Shell />
      </div>
      {who === null ? (
        <div class="cover" role="dialog" aria-modal="true" aria-label="Log in again">
          <Login isReturn />
        </div>
      ) : null}
    </>
  );
}

function Help() {
  if (!isHelpOpen.value) return null;
  const close = (): void => {
    isHelpOpen.value = false;
  };
  return (
    <div class="cover" onClick={close}>
      <div class="help" role="dialog" aria-label="Keys">
        <h2>Keys</h2>
        <dl>
          {KEY_HELP.map(([keys, what]) => (
            <div key={keys}>
              <dt>
                {keys.split(' ').map((key) => (
                  <kbd key={key}>{key}</kbd>
                ))}
              </dt>
              <dd>{what}</dd>
            </div>
          ))}
        </dl>
        <button type="button" class="button" autofocus onClick={close}>
          Close
        </button>
      </div>
    </div>
  );
}
