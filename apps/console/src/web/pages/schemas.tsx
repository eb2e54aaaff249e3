import { useState } from 'react';
import { Link } from 'wouter';
import { path, useApi, useSettings } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { Icon } from '../icons.js';
import { Loaded, Name, Page } from '../parts.js';
import { SchemaDialog } from './schema-dialog.js';

const columns: readonly Column<string>[] = [
  {
    title: 'Subject',
    width: 'minmax(140px, 3fr)',
    isName: true,
    by: (subject) => subject,
    show: (subject) => (
      <Link href={path('schemas', subject)}>
        <Name text={subject} />
      </Link>
    ),
  },
  {
    title: 'Topic',
    width: 'minmax(100px, 2fr)',
    isCut: true,
    isSecondary: true,
    // The usual name of a subject. Others follow other strategies.
    show: (subject) => {
      const topic = /^(.+)-(key|value)$/.exec(subject)?.[1];
      return topic === undefined ? <span className="muted">–</span> : <Link href={path('topics', topic)}>{topic}</Link>;
    },
  },
];

export function SchemasPage() {
  const query = useApi<string[]>('/api/subjects');
  const { isReadOnly, hasSchemaRegistry } = useSettings();
  const [isCreating, setCreating] = useState(false);
  return (
    <Page
      title="Schemas"
      actions={
        !isReadOnly &&
        hasSchemaRegistry && (
          <button type="button" className="button primary" onClick={() => setCreating(true)}>
            <Icon name="plus" /> Register schema
          </button>
        )
      }
    >
      <Loaded query={query} missing={hasSchemaRegistry ? 'The schema registry does not respond as expected.' : 'No schema registry'}>
        {(subjects) => (
          <FilteredTable
            label="Subjects"
            noun="subject"
            filterBy="subject"
            rows={subjects}
            textOf={(subject) => subject}
            columns={columns}
            keyOf={(subject) => subject}
            empty={
              <>
                <h2>No schemas yet</h2>
                <p>Register one here, or let a serializer register it.</p>
              </>
            }
          />
        )}
      </Loaded>
      {isCreating && <SchemaDialog onClose={() => setCreating(false)} />}
    </Page>
  );
}
