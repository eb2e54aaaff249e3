/** Predicates choose the records that a transformation applies to. */
import { readOptions, type OptionsOf, type OptionTable } from '../options/option.js';
import { CONNECT_VERSION } from '../version.js';
import { PREFIX } from './parts.js';
import { linearPattern, validRegex } from './topics.js';
import type { Predicate, PredicatePlugin } from './transformation.js';

function predicate<const Table extends OptionTable>(
  name: string,
  options: Table,
  create: (options: OptionsOf<Table>) => Predicate,
): PredicatePlugin {
  return {
    name: `${PREFIX}predicates.${name}`,
    version: CONNECT_VERSION,
    options,
    create: (config) => create(readOptions(options, config)),
  };
}

export const predicates: readonly PredicatePlugin[] = [
  predicate(
    'HasHeaderKey',
    { name: { type: 'STRING', check: 'non-empty string', doc: 'The name of the header.' } },
    ({ name }) =>
      (record) =>
        record.headers.some(({ key }) => key === name),
  ),
  predicate('RecordIsTombstone', {}, () => (record) => record.value === null),
  predicate(
    'TopicNameMatches',
    {
      pattern: { type: 'STRING', check: 'non-empty string', validate: validRegex, doc: 'A pattern that the whole topic name must match.' },
    },
    ({ pattern }) => {
      const regex = linearPattern(pattern);
      return (record) => regex.matches(record.topic);
    },
  ),
];
