/** What a user of the last release must change in its samples. tests/README.md says how to add a patch. */
export interface Patch {
  /** The bold name of an entry in CHANGELOG.md, without its period. */
  readonly step: string;
  /** A page, an example or a file with setup code, by its path in the last release. */
  readonly file: string;
  /** Each key must occur exactly once in the file, and is replaced with its value. */
  readonly edits: Readonly<Record<string, string>>;
}

export const patches: readonly Patch[] = [
  // Consumers.
  // Producers and the admin client.
  // The kafkajs package and NestJS.
  // Schema registry and serializers.
  // Tools.
  ...[
    ['command-line', 'receipts', `echo '{"id":"a7"}' | npx millrace produce`],
    ['exactly-once', 'sales', `printf '%s\\n' '{"price":40}'`],
    ['recipes-for-consumers', 'sales', `echo '{"price":40}' | npx millrace produce`],
  ].map(([page, topic, command]) => ({
    step: '`produce` and `consume` need an existing topic',
    file: `docs/guides/${page}.md`,
    edits: { [command!]: `npx millrace topics create ${topic} --if-not-exists\n${command}` },
  })),
  // Streams.
  { step: 'Windows need a grace period', file: 'examples/streams/ad-clicks.ts', edits: { '.before(0)': '.before(0).withGrace(0)' } },
  // Other packages.
  { step: 'Removed warning codes', file: 'docs/reference/warnings.md', edits: { ", 'MLR_IGNORED_MEMBER')": ')' } },
];
