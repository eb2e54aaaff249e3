import { useState } from 'react';
import { Link, useLocation } from 'wouter';
import type { SubjectDetails, TopicRow } from '../../api.js';
import { useAddressState } from '../address.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import { Confirm, Figures, Loaded, Page } from '../parts.js';
import { SchemaDialog } from './schema-dialog.js';
import { SchemaDifference } from './schema-difference.js';

const levels = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

/** What a level means for those who read and write. */
function meaningOf(level: string): string {
  if (level === 'NONE') return 'Every schema is accepted then, and consumers may no longer understand the records.';
  const versions = level.endsWith('_TRANSITIVE') ? 'every version' : 'the latest version';
  const newReads = `consumers with the new schema can read records of ${versions}`;
  const oldReads = `consumers with ${versions} can read records of the new schema`;
  const [kind = ''] = level.split('_');
  return `A new version is accepted only if ${{ BACKWARD: newReads, FORWARD: oldReads }[kind] ?? `${newReads}, and ${oldReads}`}.`;
}

export function SchemaPage({ subject }: { subject: string }) {
  const query = useApi<SubjectDetails>(`/api${path('subjects', subject)}`);
  const { isReadOnly } = useSettings();
  const [, navigate] = useLocation();
  const [dialog, setDialog] = useState<'version' | 'delete' | null>(null);
  const remove = useChange(
    () => call('DELETE', `/api${path('subjects', subject)}`),
    () => `Subject ${subject} is deleted.`,
  );
  return (
    <Page
      title={subject}
      crumb={['Schemas', '/schemas']}
      actions={
        query.data !== undefined &&
        !isReadOnly && (
          <>
            <button type="button" className="button danger" onClick={() => setDialog('delete')}>
              Delete
            </button>
            <button type="button" className="button primary" onClick={() => setDialog('version')}>
              New version
            </button>
          </>
        )
      }
    >
      <Loaded query={query} missing="There is no such subject.">
        {(details) => <Versions details={details} />}
      </Loaded>
      {dialog === 'version' && query.data !== undefined && <SchemaDialog latest={query.data} onClose={() => setDialog(null)} />}
      {dialog === 'delete' && (
        <Confirm
          title={`Delete subject ${subject}?`}
          action="Delete subject"
          change={remove}
          onClose={() => setDialog(null)}
          onConfirm={() => remove.start(undefined, () => navigate('/schemas'))}
        >
          All its versions are marked as deleted. Records that were written with them can still be read.
        </Confirm>
      )}
    </Page>
  );
}

function Versions({ details: { subject, compatibility, versions } }: { details: SubjectDetails }) {
  const [address, setAddress] = useAddressState();
  const { isReadOnly } = useSettings();
  const setLevel = useChange(
    (level: string) => call('PUT', `/api${path('subjects', subject, 'compatibility')}`, { compatibility: level }),
    (level) => `New versions must be compatible: ${level}.`,
  );
  const [wanted, setWanted] = useState<string | null>(null);
  // The usual name of a subject. Others follow other strategies.
  const topic = useApi<TopicRow[]>('/api/topics').data?.find(({ name }) => subject === `${name}-value` || subject === `${name}-key`);
  const shown = versions.find(({ version }) => String(version) === address['version']) ?? versions.at(-1);
  const before = versions.findLast(({ version }) => version < (shown?.version ?? 0));
  const other = versions.find(({ version }) => String(version) === address['with']) ?? (address['with'] === 'none' ? undefined : before);
  if (shown === undefined) return null;
  return (
    <>
      <Figures
        items={[
          ['Type', { AVRO: 'Avro', JSON: 'JSON Schema', PROTOBUF: 'Protobuf' }[shown.schemaType] ?? shown.schemaType],
          ['Versions', versions.length],
          ['Schema ID', shown.id],
          ...(topic === undefined
            ? []
            : [
                [
                  'Topic',
                  <Link href={path('topics', topic.name)} title={topic.name}>
                    show records
                  </Link>,
                ] as const,
              ]),
        ]}
      />
      <div className="toolbar">
        <select aria-label="Version" value={shown.version} onChange={(event) => setAddress({ version: event.target.value, with: null })}>
          {versions.toReversed().map(({ version }) => (
            <option key={version} value={version}>
              Version {version}
            </option>
          ))}
        </select>
        <select aria-label="Compare with" value={other?.version ?? 'none'} onChange={(event) => setAddress({ with: event.target.value })}>
          <option value="none">alone</option>
          {versions
            .filter(({ version }) => version !== shown.version)
            .map(({ version }) => (
              <option key={version} value={version}>
                compared with version {version}
              </option>
            ))}
        </select>
        <select
          aria-label="Compatibility of new versions"
          value={compatibility}
          disabled={isReadOnly}
          onChange={(event) => setWanted(event.target.value)}
        >
          {levels.map((level) => (
            <option key={level} value={level}>
              New versions: {level.toLowerCase().replace('_', ', ')}
            </option>
          ))}
        </select>
      </div>
      {wanted !== null && (
        <Confirm
          title={`Change the compatibility of ${subject}?`}
          action="Change"
          change={setLevel}
          isDangerous={wanted === 'NONE'}
          onClose={() => setWanted(null)}
          onConfirm={() => setLevel.start(wanted, () => setWanted(null))}
        >
          {meaningOf(wanted)} Registered versions stay as they are.
        </Confirm>
      )}
      <SchemaDifference shown={shown} other={other} />
    </>
  );
}
