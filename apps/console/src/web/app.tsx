/** The frame around all pages, and their addresses. */
import { Component, useEffect, useState, type ReactNode } from 'react';
import { Link } from 'wouter';
import { usePathname } from 'wouter/use-browser-location';
import { nameOf } from '../segments.js';
import { call, useChange, useSettings } from './api-client.js';
import { Icon, Logo, type IconName } from './icons.js';
import { WithStatus } from './outage.js';
import { AccessPage } from './pages/access.js';
import { BalancePage } from './pages/balance.js';
import { BrokerPage } from './pages/broker.js';
import { BrokersPage } from './pages/brokers.js';
import { NewConnectorPage } from './pages/connector-form.js';
import { ConnectorPage } from './pages/connector.js';
import { ConnectorsPage } from './pages/connectors.js';
import { GroupPage } from './pages/group.js';
import { GroupsPage } from './pages/groups.js';
import { LoginPage } from './pages/login.js';
import { OverviewPage } from './pages/overview.js';
import { QueuePage, QueuesPage } from './pages/queues.js';
import { SchemaPage } from './pages/schema.js';
import { SchemasPage } from './pages/schemas.js';
import { ApplicationPage, StreamsPage } from './pages/streams.js';
import { TopicPage } from './pages/topic.js';
import { TopicsPage } from './pages/topics.js';
import { TransactionsPage } from './pages/transactions.js';
import { Page, State } from './parts.js';
import { Search } from './search.js';
import { applyTheme, currentTheme, type Theme } from './theme.js';

/** On a phone there is room for the first ones. "More" opens the search, which lists the others first. */
const places: readonly { text: string; href: string; icon: IconName; isSecondary?: boolean }[] = [
  { text: 'Overview', href: '/', icon: 'overview' },
  { text: 'Topics', href: '/topics', icon: 'topics' },
  { text: 'Groups', href: '/groups', icon: 'groups' },
  { text: 'Queues', href: '/queues', icon: 'queues' },
  { text: 'Schemas', href: '/schemas', icon: 'schemas', isSecondary: true },
  { text: 'Connectors', href: '/connectors', icon: 'connectors', isSecondary: true },
  { text: 'Streams', href: '/streams', icon: 'streams', isSecondary: true },
  { text: 'Transactions', href: '/transactions', icon: 'transactions', isSecondary: true },
  { text: 'Access', href: '/access', icon: 'access', isSecondary: true },
  { text: 'Brokers', href: '/brokers', icon: 'brokers' },
];

export function App() {
  // Names of groups may contain slashes and percent signs, so they are decoded after the address is split.
  const pathname = usePathname();
  const segments = pathname.split('/').filter(Boolean).map(nameOf);
  const [isSearching, setSearching] = useState(false);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const isTyping = event.target instanceof HTMLElement && event.target.matches('input, textarea, select');
      const isSearchKey = (event.key === 'k' && (event.metaKey || event.ctrlKey)) || (event.key === '/' && !isTyping);
      if (!isSearchKey) return;
      event.preventDefault();
      setSearching(true);
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  const { needsLogin } = useSettings();
  if (needsLogin) return <LoginPage />;
  return (
    <div className="shell">
      <a href="#page" className="button skip">
        Skip to the page
      </a>
      <Side section={segments[0]} onSearch={() => setSearching(true)} />
      <WithStatus>
        <Guard key={pathname}>
          <Content segments={segments} />
        </Guard>
      </WithStatus>
      {isSearching && <Search onClose={() => setSearching(false)} />}
    </div>
  );
}

/** A mistake in a page must not leave the window empty. */
class Guard extends Component<{ children: ReactNode }, { error: Error | null }> {
  override state: { error: Error | null } = { error: null };

  static getDerivedStateFromError(error: Error): { error: Error } {
    return { error };
  }

  override render(): ReactNode {
    const { error } = this.state;
    if (error === null) return this.props.children;
    return (
      <Page title="This page failed">
        <State title="This is a mistake in the console.">{error.message}</State>
      </Page>
    );
  }
}

function Content({ segments: [section, name, tab] }: { segments: readonly string[] }) {
  switch (section) {
    case undefined:
      return <OverviewPage />;
    case 'topics':
      // A new key: nothing of one topic may be left on the page of another.
      return name === undefined ? <TopicsPage /> : <TopicPage key={name} name={name} tab={tab ?? 'messages'} />;
    case 'groups':
      return name === undefined ? <GroupsPage /> : <GroupPage key={name} groupId={name} />;
    case 'queues':
      return name === undefined ? <QueuesPage /> : <QueuePage key={name} groupId={name} tab={tab ?? ''} />;
    case 'schemas':
      return name === undefined ? <SchemasPage /> : <SchemaPage key={name} subject={name} />;
    case 'connectors':
      return name === undefined ? <ConnectorsPage /> : <ConnectorPage key={name} name={name} tab={tab ?? ''} />;
    case 'new-connector':
      return <NewConnectorPage />;
    case 'streams':
      return name === undefined ? <StreamsPage /> : <ApplicationPage key={name} applicationId={name} />;
    case 'transactions':
      return <TransactionsPage />;
    case 'access':
      return <AccessPage tab={name ?? 'acls'} />;
    case 'brokers':
      if (name === 'balance') return <BalancePage />;
      return name === undefined ? <BrokersPage /> : <BrokerPage key={name} id={name} />;
    default:
      return (
        <Page title="Not found">
          <State title="There is no such page.">
            <Link href="/">Go to the overview</Link>
          </State>
        </Page>
      );
  }
}

function Side({ section = '', onSearch }: { section: string | undefined; onSearch: () => void }) {
  const { bootstrapServers, isReadOnly, user } = useSettings();
  const logout = useChange(
    () => call('DELETE', '/api/login'),
    () => 'You are logged out.',
  );
  const [theme, setTheme] = useState(currentTheme);
  return (
    <header className="side">
      <Link href="/" className="brand">
        <Logo /> Millrace
      </Link>
      <button type="button" className="search-button" onClick={onSearch}>
        Search <kbd>{navigator.platform.startsWith('Mac') ? '⌘' : 'Ctrl '}K</kbd>
      </button>
      <nav aria-label="Pages">
        {places.map(({ text, href, icon, isSecondary }) => (
          <Link
            key={href}
            href={href}
            className={isSecondary === true ? 'secondary' : undefined}
            aria-current={href === `/${section}` ? 'page' : undefined}
          >
            <Icon name={icon} /> {text}
          </Link>
        ))}
        <button type="button" className="more" onClick={onSearch}>
          <Icon name="more" /> More
        </button>
      </nav>
      <footer>
        {isReadOnly && bootstrapServers !== '' && <span>Read-only</span>}
        <span className="address mono" title={bootstrapServers}>
          {bootstrapServers}
        </span>
        {user !== null && (
          <span className="user">
            <strong title={user}>{user}</strong>
            <button type="button" className="text-button" onClick={() => logout.start(undefined)}>
              Log out
            </button>
          </span>
        )}
        <select
          aria-label="Colours"
          value={theme}
          onChange={(event) => {
            const chosen = event.target.value as Theme;
            setTheme(chosen);
            applyTheme(chosen);
          }}
        >
          <option value="system">System colours</option>
          <option value="light">Light</option>
          <option value="dark">Dark</option>
        </select>
      </footer>
    </header>
  );
}
