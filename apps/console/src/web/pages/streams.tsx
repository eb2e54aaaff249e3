import { Link } from 'wouter';
import type { StreamsDetails, StreamsList, StreamsRow } from '../../api.js';
import { path, useApi } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { count } from '../format.js';
import { Figures, Loaded, Page, Panel, State } from '../parts.js';
import { TopologyPicture } from '../topology-picture.js';
import { GroupState } from './groups.js';

const columns: readonly Column<StreamsRow>[] = [
  {
    title: 'Application',
    width: 'minmax(110px, 3fr)',
    isName: true,
    by: ({ applicationId }) => applicationId,
    show: ({ applicationId }) => <Link href={path('streams', applicationId)}>{applicationId}</Link>,
  },
  { title: 'State', width: '140px', by: ({ state }) => state, show: ({ state }) => <GroupState state={state} /> },
  { title: 'Lag', width: '92px', isNumber: true, by: ({ lag }) => lag, show: ({ lag }) => count(lag) },
  {
    title: 'Instances',
    width: 'minmax(120px, 3fr)',
    isSecondary: true,
    show: ({ instances }) => <span className="mono">{instances.map(({ address }) => address).join(', ') || '–'}</span>,
  },
];

const howToConnect = (
  <>
    call <code>serveQueries</code> of @millrace/streams in each instance, and start the console with <code>--streams http://host:port</code>{' '}
    for each.
  </>
);

export function StreamsPage() {
  const query = useApi<StreamsList>('/api/streams');
  return (
    <Page title="Streams">
      <Loaded query={query}>
        {({ applications, problems }) => (
          <>
            <Problems texts={problems} />
            <FilteredTable
              label="Applications"
              noun="application"
              filterBy="name"
              rows={applications}
              textOf={({ applicationId }) => applicationId}
              columns={columns}
              keyOf={({ applicationId }) => applicationId}
              empty={
                <>
                  <h2>No applications of Kafka Streams</h2>
                  <p>Those with group.protocol=streams appear by themselves. For others, {howToConnect}</p>
                </>
              }
            />
          </>
        )}
      </Loaded>
    </Page>
  );
}

export function ApplicationPage({ applicationId }: { applicationId: string }) {
  const query = useApi<StreamsDetails>(`/api${path('streams', applicationId)}`);
  return (
    <Page
      title={applicationId}
      crumb={['Streams', '/streams']}
      badge={query.error === null && query.data !== undefined && <GroupState state={query.data.state} />}
      actions={
        query.data !== undefined && (
          <Link href={path('groups', applicationId)} className="button">
            Members and offsets
          </Link>
        )
      }
    >
      <Loaded query={query} missing="This application is not running.">
        {(details) => <Application details={details} />}
      </Loaded>
    </Page>
  );
}

function Application({ details: { lag, members, instances, boxes, problems } }: { details: StreamsDetails }) {
  const stopped = instances
    .filter(({ state }) => state !== 'RUNNING')
    .map(({ address, state }) => `The instance at ${address} has the state ${state}.`);
  const isPartial = instances.length > 0 && instances.length < members;
  return (
    <>
      <Problems texts={[...problems, ...stopped]} />
      <Figures
        items={[
          ['Lag', count(lag)],
          ['Members', count(members)],
          ['State stores', count(new Set(boxes.flatMap(({ stores }) => stores)).size)],
        ]}
      />
      {isPartial && (
        <p className="notice">
          The rates of processors are those of {instances.length} of {members} instances. Add the others with --streams.
        </p>
      )}
      {boxes.length === 0 ? (
        <State title="The group has no topology yet.">It may be waiting for its input topics.</State>
      ) : (
        <Panel title="Topology" note="incoming records per second">
          <TopologyPicture boxes={boxes} />
        </Panel>
      )}
      {instances.length === 0 && (
        <p className="muted">The cluster knows neither processors nor output topics. To see them, {howToConnect}</p>
      )}
    </>
  );
}

function Problems({ texts }: { texts: readonly string[] }) {
  return texts.map((text) => (
    <p key={text} className="notice" role="alert">
      {text}
    </p>
  ));
}
