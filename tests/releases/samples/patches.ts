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
  {
    step: 'A program settles each poll',
    file: 'examples/metrics-gathering/index.ts',
    edits: { 'total -= records.count;': 'reader.processed(records);\n  total -= records.count;' },
  },
  {
    step: 'A program settles each poll',
    file: 'packages/serde/README.md',
    edits: {
      'consumer.subscribe(payments.name);\nfor (const record of await consumer.poll({ timeoutMs: 5000 })) {':
        'consumer.subscribe(payments.name);\nconst records = await consumer.poll({ timeoutMs: 5000 });\nfor (const record of records) {',
      '// customer-1 42 EUR\n}\n': '// customer-1 42 EUR\n}\nconsumer.processed(records);\n',
      'consumer.subscribe(invoices.name);\nfor (const record of await consumer.poll({ timeoutMs: 5000 })) {':
        'consumer.subscribe(invoices.name);\nconst records = await consumer.poll({ timeoutMs: 5000 });\nfor (const record of records) {',
      '42.00 1970-01-01T00:00:00.000Z\n}\n': '42.00 1970-01-01T00:00:00.000Z\n}\nconsumer.processed(records);\n',
    },
  },
];
