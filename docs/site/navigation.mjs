/** The sidebar. Every page is in it: a new file appears in the section with the matching pattern, under its first heading. */
import { routeOf } from './pages.mjs';

const docs = (...names) => names.map((name) => `docs/${name}`);
const guides = (...names) => names.map((name) => `docs/guides/${name}`);

/**
 * The sections of docs/README.md. Paths are without `.md`, in the order in which they are shown. If several match a page, the longest wins.
 * Long lists of similar pages are `groups`, which follow the section's own pages.
 */
const sections = [
  {
    text: 'Start',
    open: true,
    paths: [
      'README',
      ...docs('getting-started', 'how-it-works', 'installation', 'before-production', 'features', 'guarantees', 'performance'),
      ...docs('limitations', 'troubleshooting', 'README'),
    ],
    groups: [{ text: 'Examples', paths: ['examples/README', 'examples/*/README', 'examples/*'] }],
  },
  {
    text: 'Build a service',
    open: true,
    paths: [
      ...guides('producing', 'consuming', 'retries', 'queues', 'scheduling', 'exactly-once', 'recipes-for-consumers'),
      ...guides('outbox', 'request-reply', 'erasing-data'),
      ...guides('typed-topics', 'schemas', 'schemas-in-ci', 'schema-registry', 'testing', 'monitoring-clients', 'nestjs', '*'),
    ],
  },
  {
    text: 'Operate',
    paths: [
      ...guides('command-line', 'console'),
      ...docs('operations', 'tuning', 'containers', 'kubernetes', 'security', 'monitoring', 'recovery', '*'),
      ...guides('forking-topics'),
    ],
    groups: [{ text: 'Upgrading', paths: [...docs('upgrading'), 'CHANGELOG'] }],
  },
  {
    text: 'Streams and Connect',
    paths: [
      ...guides('streams', 'streams-state', 'streams-*'),
      ...guides('connect*'),
      ...guides('*change-data-capture', 'copy-a-database'),
    ],
    groups: [{ text: 'Connectors', paths: ['apps/*connect*', 'connectors/connect-*'] }],
  },
  { text: 'Migrate', paths: docs('migrating-*', 'porting-*', 'differences') },
  {
    text: 'Reference',
    paths: docs('configuration', 'reference/*', 'protocol'),
    groups: [
      { text: 'Options of Connect', paths: docs('reference/connect/*') },
      { text: 'API', paths: docs('reference/api/client', 'reference/api/*') },
      { text: 'Programs and packages', paths: ['apps/*', 'packages/*'] },
    ],
  },
  { text: 'Internals', paths: [...docs('architecture', 'internals/*'), 'CONTRIBUTING', '*'] },
];

const pathsOf = ({ paths, groups = [] }) => [...paths, ...groups.flatMap(pathsOf)];

/** `sources` has the text of each page by its path. */
export function sidebarOf(sources) {
  const patterns = sections.flatMap(pathsOf).toSorted((left, right) => right.length - left.length);
  const files = [...sources.keys()].toSorted((left, right) => left.localeCompare(right));
  const patternOf = (file) => patterns.find((name) => new RegExp(`^${name.replaceAll('*', '.*')}\\.md$`).test(file));
  const itemOf = (file) => ({ text: /^# (.+)$/m.exec(sources.get(file))?.[1].replaceAll('`', '') ?? file, link: routeOf(file) });
  const sectionOf = ({ text, open, paths, groups = [] }) => ({
    text,
    collapsed: open !== true,
    items: [...paths.flatMap((pattern) => files.filter((file) => patternOf(file) === pattern)).map(itemOf), ...groups.map(sectionOf)],
  });
  return sections.map(sectionOf);
}
