import { Link } from 'wouter';
import type { ClusterStatus, Overview } from '../../api.js';
import { path, useApi, useSettings } from '../api-client.js';
import { Chart } from '../chart.js';
import { bytes, count, duration, rate } from '../format.js';
import { isUpToDate, useAge, useOutage, useStatus } from '../outage.js';
import { ErrorDetail, Figures, Loaded, Name, Page, Panel } from '../parts.js';
import { RecordCount } from '../record-count.js';
import { BrokerTable } from './brokers.js';

/** An outage must show within five seconds. The server shares its readings, so this adds no requests to the cluster. */
const OVERVIEW_INTERVAL_MS = 500;
const MAX_RESPONSE_MS = 3_000;

export function OverviewPage() {
  const query = useApi<Overview>('/api/overview', OVERVIEW_INTERVAL_MS);
  const { bootstrapServers } = useSettings();
  const ageMs = useAge(query.dataUpdatedAt);
  const outage = useOutage();
  const status = useStatus();
  // While the console itself waits for the cluster, no response comes that could say so.
  const isLate = query.data !== undefined && (query.data.isLate || ageMs - query.data.ageMs > MAX_RESPONSE_MS);
  return (
    <Page title="Overview" actions={query.data !== undefined && <span className="muted">Checked {duration(ageMs)} ago</span>}>
      <Loaded query={query} showsAge={false}>
        {(overview) => (
          <>
            {isLate && outage === null && query.error === null && (
              <p className="notice" role="alert">
                The cluster is slow to respond, so a node may be down. This page shows its state of {duration(ageMs)} ago.
              </p>
            )}
            {(overview.problems.length > 0 || (!isLate && outage === null && query.error === null)) && <Health overview={overview} />}
            {query.error === null && !status.isUnreachable && !isUpToDate(overview, status) && (
              <p className="muted" role="status">
                Looking for the cause …
              </p>
            )}
            <Figures
              items={[
                ['Records/s', rate(overview.rate)],
                ['Topics', count(overview.topics), internalText(overview.internalTopics)],
                ['Partitions', count(overview.partitions - overview.internalPartitions), internalText(overview.internalPartitions)],
                ['Groups', count(overview.groups)],
                ['Size', bytes(overview.bytes), 'with replicas and internal topics'],
                ['Brokers', brokersText(overview, status)],
              ]}
            />
            <div className="columns">
              <Panel title="Records per second">
                <Chart label="Records per second" series={{ records: overview.rateHistory }} format={rate} />
              </Panel>
              <Panel title="Busiest topics" note={<Link href="/topics">All topics</Link>}>
                {overview.busiest.length === 0 ? (
                  <div className="state">
                    <h2>No topics yet</h2>
                    <p>In your clone of Millrace, or in a project that has it installed, run:</p>
                    {/* The name on the public registry is not ours, so npx must not fetch it. */}
                    <p className="mono">
                      echo hello | npx --no-install millrace console-producer --bootstrap-server {bootstrapServers} --topic greetings
                    </p>
                  </div>
                ) : (
                  <table className="plain-table">
                    <thead>
                      <tr>
                        <th>Topic</th>
                        <th className="right">Records/s</th>
                        <th className="right">Records</th>
                        <th className="right secondary">Size</th>
                      </tr>
                    </thead>
                    <tbody>
                      {overview.busiest.map((topic) => (
                        <tr key={topic.name}>
                          <td>
                            <Link href={path('topics', topic.name)}>
                              <Name text={topic.name} />
                            </Link>
                          </td>
                          <td className="right">{rate(topic.rate)}</td>
                          <td className="right">
                            <RecordCount records={topic.records} />
                          </td>
                          <td className="right secondary">{bytes(topic.bytes)}</td>
                        </tr>
                      ))}
                    </tbody>
                  </table>
                )}
              </Panel>
            </div>
            <BrokerTable overview={overview} isCurrent={!isLate && query.error === null} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function internalText(internal: number): string {
  return internal === 0 ? '' : `+ ${count(internal)} internal`;
}

function brokersText({ brokers }: Overview, { down }: ClusterStatus): string {
  const up = brokers.filter((broker) => !down.some(({ nodeId }) => nodeId === broker.nodeId));
  return up.length === brokers.length ? count(brokers.length) : `${count(up.length)} of ${count(brokers.length)}`;
}

function Health({ overview: { problems, brokers } }: { overview: Overview }) {
  if (problems.length === 0)
    return (
      <p className="notice good" role="status">
        <span className="dot" /> {brokers.length === 1 ? 'The broker is up' : `All ${brokers.length} brokers are up`}, every partition has a
        leader, and no group falls behind.
      </p>
    );
  return <Problems problems={problems} />;
}

export function Problems({ problems }: Pick<Overview, 'problems'>) {
  return (
    <ul className="problems" aria-label="Needs attention">
      {problems.map(({ severity, title, detail, error, link, advice, commands = [] }, index) => (
        <li key={`${title} ${detail}`}>
          <Link href={link}>
            <span className={`dot ${severity}`} role="img" aria-label={severity} />
            <span>
              <strong>{title}</strong> <span className="muted">{detail}</span>
            </span>
          </Link>
          {advice !== undefined && (
            // The first error is the cause of the others.
            <details className="fix" open={index === 0 && severity === 'error'}>
              <summary>How to fix it</summary>
              <p>{advice}</p>
              {commands.length > 0 && (
                <div className="command">
                  <pre tabIndex={0}>{commands.join('\n')}</pre>
                </div>
              )}
              <ErrorDetail text={error} />
            </details>
          )}
          {advice === undefined && <ErrorDetail text={error} />}
        </li>
      ))}
    </ul>
  );
}
