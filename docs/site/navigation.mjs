/** The sidebar. Every page is in it: a new file appears in the section with the matching pattern, under its first heading. */
import { routeOf } from './pages.mjs';

/** Paths without `.md`, in the order in which they are shown. If several match a page, the longest wins. */
const sections = [
  {
    text: 'Start',
    open: true,
    paths: [
      'README',
      ...[
        'README',
        'installation',
        'getting-started',
        'how-it-works',
        'features',
        'before-production',
        'guarantees',
        'limitations',
        'differences',
        'faq',
        'troubleshooting',
      ].map((name) => `docs/${name}`),
    ],
  },
  {
    text: 'Guides',
    open: true,
    paths: [
      ...[
        'producing',
        'consuming',
        'typed-topics',
        'schemas',
        'schemas-in-ci',
        'exactly-once',
        'streams',
        'streams-state',
        'streams-for-java',
        'testing',
      ].map((name) => `docs/guides/${name}`),
      'docs/guides/*',
    ],
  },
  { text: 'Migration', paths: ['docs/migrating-*'] },
  {
    text: 'Operations',
    paths: ['docs/operations', 'docs/recovery', 'docs/containers', 'docs/kubernetes', 'docs/security', 'docs/monitoring', 'docs/*'],
  },
  { text: 'Upgrading', paths: ['docs/upgrading', 'docs/upgrading/*'] },
  { text: 'Connect', paths: ['packages/connect/README', 'apps/*connect*', 'connectors/connect-*'] },
  { text: 'Examples', paths: ['examples/README', 'examples/*/README', 'examples/*'] },
  { text: 'Reference', paths: ['docs/configuration', 'docs/reference/*', 'docs/protocol'] },
  { text: 'Options of Connect', paths: ['docs/reference/connect/*'] },
  { text: 'API', paths: ['docs/reference/api/client', 'docs/reference/api/*'] },
  { text: 'Programs and packages', paths: ['apps/*', 'packages/*'] },
  { text: 'The project', paths: ['docs/architecture', 'docs/log-format', 'docs/performance', 'CONTRIBUTING', 'docs/releasing', '*'] },
];

/** `sources` has the text of each page by its path. */
export function sidebarOf(sources) {
  const patterns = sections.flatMap(({ paths }) => paths).toSorted((left, right) => right.length - left.length);
  const files = [...sources.keys()].toSorted((left, right) => left.localeCompare(right));
  const patternOf = (file) => patterns.find((name) => new RegExp(`^${name.replaceAll('*', '.*')}\\.md$`).test(file));
  const itemOf = (file) => ({ text: /^# (.+)$/m.exec(sources.get(file))?.[1].replaceAll('`', '') ?? file, link: routeOf(file) });
  return sections.map(({ text, open, paths }) => ({
    text,
    collapsed: open !== true,
    items: paths.flatMap((pattern) => files.filter((file) => patternOf(file) === pattern)).map(itemOf),
  }));
}
