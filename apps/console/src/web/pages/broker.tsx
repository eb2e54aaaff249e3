import { addressText } from '@millrace/text/address';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { BrokerDetails, Overview, TopicReplicas } from '../../api.js';
import { call, path, useApi, useSettings } from '../api-client.js';
import { bytes, count } from '../format.js';
import { Figures, Loaded, Page, Tabs } from '../parts.js';
import { ConfigTable } from './configs.js';
import { MoveDialog } from './replicas.js';

export function BrokerPage({ id }: { id: string }) {
  const query = useApi<BrokerDetails>(`/api${path('brokers', id)}`);
  const { data: overview } = useApi<Overview>('/api/overview');
  const { isAdmin } = useSettings();
  const [isMoving, setMoving] = useState(false);
  const address = `/api${path('brokers', id, 'topics')}`;
  const { data: topics } = useQuery({ queryKey: [address], queryFn: () => call<TopicReplicas[]>('GET', address), enabled: isMoving });
  const broker = overview?.brokers.find(({ nodeId }) => String(nodeId) === id);
  return (
    <Page
      title={`Broker ${id}`}
      crumb={['Brokers', '/brokers']}
      actions={
        isAdmin &&
        broker !== undefined &&
        broker.replicas > 0 && (
          <button type="button" className="button" onClick={() => setMoving(true)}>
            Move replicas away
          </button>
        )
      }
      badge={
        <>
          {broker?.rack != null && <span className="badge">{broker.rack}</span>}{' '}
          {broker?.problems.map((problem) => (
            <span key={problem} className="badge error">
              {problem}
            </span>
          ))}
        </>
      }
    >
      <Loaded query={query} missing={`There is no broker ${id}.`}>
        {({ nodeId, configs }) => (
          <>
            {broker !== undefined && (
              <Figures
                items={[
                  ['Address', <span className="mono">{addressText(broker)}</span>],
                  ['Leads', count(broker.leaders)],
                  ['Replicas', count(broker.replicas)],
                  ['Size', bytes(broker.bytes)],
                  ['Free disk', bytes(broker.usableBytes)],
                ]}
              />
            )}
            {overview !== undefined && (
              <Tabs
                label="Brokers"
                items={overview.brokers.map((other) => ({
                  text: `Broker ${other.nodeId}`,
                  href: path('brokers', other.nodeId),
                  isCurrent: other.nodeId === nodeId,
                }))}
              />
            )}
            <ConfigTable owner={{ broker: nodeId }} configs={configs} />
          </>
        )}
      </Loaded>
      {isMoving && topics !== undefined && <MoveDialog topics={topics} leaving={Number(id)} onClose={() => setMoving(false)} />}
    </Page>
  );
}
