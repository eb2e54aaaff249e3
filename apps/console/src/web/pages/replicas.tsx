/** Moving the replicas of partitions to other brokers, with its progress, and electing preferred leaders. */
import { useState } from 'react';
import { Link } from 'wouter';
import type { MoveRow, NewReplicas, Overview, PartitionRow, TopicDetails, TopicReplicas } from '../../api.js';
import { electLeaders, moveReplicas } from '../../commands.js';
import { spreadReplicas, type Place } from '../../spread-replicas.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import { bytes, plural } from '../format.js';
import { Confirm, Dialog, Field, FormEnd, Panel, SameInShell } from '../parts.js';

/** Shown only while something moves. */
export function Moves({ topic }: { topic?: string }) {
  const { data = [] } = useApi<MoveRow[]>('/api/reassignments');
  const { isAdmin } = useSettings();
  const [cancelled, setCancelled] = useState<MoveRow | null>(null);
  const cancel = useChange(
    ({ topic: name, partition }: MoveRow) => call('POST', '/api/reassignments', [{ topic: name, partition, replicas: null }]),
    (move) => `${move.topic}-${move.partition} stays where it was.`,
  );
  const moves = data.filter((move) => topic === undefined || move.topic === topic);
  if (moves.length === 0) return null;
  return (
    <Panel title="Replicas on the move" note={plural(moves.length, 'partition')}>
      <div className="scroll plain">
        <table className="plain-table">
          <thead>
            <tr>
              <th>Partition</th>
              <th>To broker</th>
              <th className="secondary">From broker</th>
              <th>Copied</th>
              {isAdmin && (
                <th>
                  <span className="visually-hidden">Cancel</span>
                </th>
              )}
            </tr>
          </thead>
          <tbody>
            {moves.map((move) => (
              <tr key={`${move.topic}-${move.partition}`}>
                <td>
                  <Link href={path('topics', move.topic, 'partitions')}>
                    {move.topic}-{move.partition}
                  </Link>
                </td>
                <td>{move.adding.join(', ') || '–'}</td>
                <td className="secondary">{move.removing.join(', ') || '–'}</td>
                <td>
                  <progress
                    aria-label={`Copied of ${move.topic}-${move.partition}`}
                    max={Math.max(1, move.totalBytes ?? 1)}
                    value={Math.min(move.copiedBytes ?? 0, move.totalBytes ?? 0)}
                  />{' '}
                  <span className="muted">
                    {bytes(move.copiedBytes)} of {bytes(move.totalBytes)}
                  </span>
                </td>
                {isAdmin && (
                  <td className="right">
                    <button type="button" className="text-button danger" onClick={() => setCancelled(move)}>
                      Cancel
                    </button>
                  </td>
                )}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {cancelled !== null && (
        <Confirm
          title={`Stop moving ${cancelled.topic}-${cancelled.partition}?`}
          action="Stop moving"
          command={moveReplicas('cancel', [cancelled])}
          change={cancel}
          onClose={() => setCancelled(null)}
          onConfirm={() => cancel.start(cancelled, () => setCancelled(null))}
        >
          It keeps its old replicas, on {plural(cancelled.replicas.length - cancelled.adding.length, 'broker')}. What was copied to broker{' '}
          {cancelled.adding.join(', ')} is deleted.
        </Confirm>
      )}
    </Panel>
  );
}

/** Partitions that another replica leads than the first one, which is in sync. */
export function withOtherLeader({ partitionRows }: TopicDetails): PartitionRow[] {
  return partitionRows.filter(
    ({ leader, replicas: [preferred], inSyncReplicas }) =>
      preferred !== undefined && leader !== preferred && inSyncReplicas.includes(preferred),
  );
}

export function ElectionDialog({ topic, onClose }: { topic: TopicDetails; onClose: () => void }) {
  // As it was when the dialog opened, because that is what was read.
  const [changed] = useState(() => withOtherLeader(topic));
  const partitions = changed.map(({ partition }) => ({ topic: topic.name, partition }));
  const elect = useChange(
    () => call('POST', '/api/elections', { type: 'preferred', partitions }),
    () =>
      `${plural(partitions.length, 'partition')} of ${topic.name} ${partitions.length === 1 ? 'has its' : 'have their'} preferred leader.`,
  );
  return (
    <Dialog title="Elect the preferred leaders" onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          elect.start(undefined, onClose);
        }}
      >
        <p>The first replica of each partition becomes its leader. Producers and consumers follow by themselves, and no record is lost.</p>
        <ChangeTable
          title="Leader"
          rows={changed.map(({ partition, leader, replicas }) => ({
            partition: String(partition),
            now: leader === null ? 'none' : `broker ${leader}`,
            next: `broker ${replicas[0]}`,
          }))}
        />
        <SameInShell command={electLeaders(partitions)} />
        <FormEnd action="Elect" change={elect} onClose={onClose} />
      </form>
    </Dialog>
  );
}

/** Proposes new brokers for the replicas. With `leaving`, that broker keeps none of them. */
export function MoveDialog({ topics, leaving, onClose }: { topics: readonly TopicReplicas[]; leaving?: number; onClose: () => void }) {
  const { data: overview } = useApi<Overview>('/api/overview');
  // As they were when the dialog opened: what somebody reads must not change.
  const [current] = useState(topics);
  const [only] = current.length === 1 && leaving === undefined ? current : [];
  const [chosen, setChosen] = useState<ReadonlySet<number> | null>(null);
  const [wanted, setWanted] = useState(only?.replicationFactor ?? 1);
  const brokers = (overview?.brokers ?? [])
    .filter(({ nodeId }) => nodeId !== leaving)
    .map((broker) => ({ ...broker, isChosen: chosen?.has(broker.nodeId) ?? broker.problems.length === 0 }));
  const places = brokers.filter(({ isChosen }) => isChosen);
  const most = only === undefined ? Math.max(1, ...current.map(({ replicationFactor }) => replicationFactor)) : wanted;
  const isPossible = Number.isInteger(most) && most >= 1 && places.length >= most;
  const changes = isPossible ? changesOf(current, places, only === undefined ? null : wanted) : [];
  const verb = changes.length === 1 ? 'is' : 'are';
  const move = useChange(
    () =>
      call(
        'POST',
        '/api/reassignments',
        changes.map(({ topic, partition, replicas }): NewReplicas => ({ topic, partition, replicas })),
      ),
    () => `${plural(changes.length, 'partition')} ${verb} moving.`,
  );
  return (
    <Dialog
      title={only === undefined ? `Move all replicas away from broker ${leaving}` : `Move replicas of ${only.name}`}
      isWide
      onClose={onClose}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          move.start(undefined, onClose);
        }}
      >
        <div className="fields">
          <fieldset className="field">
            <legend>Brokers that should have them</legend>
            <div className="checks">
              {brokers.map(({ nodeId, rack, isChosen }) => (
                <label key={nodeId}>
                  <input
                    type="checkbox"
                    checked={isChosen}
                    onChange={({ target }) => {
                      const others = places.map((place) => place.nodeId).filter((id) => id !== nodeId);
                      setChosen(new Set(target.checked ? [...others, nodeId] : others));
                    }}
                  />{' '}
                  {nodeId} {rack !== null && <span className="muted">{rack}</span>}
                </label>
              ))}
            </div>
          </fieldset>
          {only !== undefined && (
            <Field label="Replicas of each partition">
              <input
                type="number"
                min={1}
                max={Math.max(1, brokers.length)}
                value={Number.isNaN(wanted) ? '' : wanted}
                onChange={(event) => setWanted(event.target.valueAsNumber)}
              />
            </Field>
          )}
        </div>
        {!isPossible ? (
          <p className="notice">
            Some partitions have {plural(most, 'replica')}, which need as many brokers. {plural(places.length, 'broker')}{' '}
            {places.length === 1 ? 'is' : 'are'} chosen.
          </p>
        ) : changes.length === 0 ? (
          <p className="muted">The replicas are there already, evenly spread. Choose other brokers or another number of replicas.</p>
        ) : (
          <>
            <p>
              {plural(changes.length, 'partition')} {changes.length === 1 ? 'changes' : 'change'}. The brokers copy{' '}
              {bytes(changes.reduce((sum, { copied }) => sum + copied, 0))} while everything goes on.
            </p>
            {changes.some(({ now, replicas }) => replicas.length < now.length) && (
              <p className="notice">This change can lose data: fewer copies survive the loss of a disk.</p>
            )}
            <ChangeTable
              title="Brokers"
              rows={changes.map(({ topic, partition, now, replicas }) => ({
                partition: only === undefined ? `${topic}-${partition}` : String(partition),
                now: now.join(', '),
                next: replicas.join(', '),
              }))}
            />
            <SameInShell command={moveReplicas('execute', changes)} />
          </>
        )}
        <FormEnd action="Move" change={move} isDisabled={changes.length === 0} onClose={onClose} />
      </form>
    </Dialog>
  );
}

interface Change {
  readonly topic: string;
  readonly partition: number;
  readonly now: readonly number[];
  readonly replicas: readonly number[];
  readonly copied: number;
}

/** `replicationFactor` is null if each topic keeps its own. */
function changesOf(topics: readonly TopicReplicas[], places: readonly Place[], replicationFactor: number | null): Change[] {
  const totals = new Map<number, number>();
  return topics.flatMap((topic) => {
    const proposed = spreadReplicas(
      topic.partitionRows.map(({ replicas }) => replicas),
      places,
      replicationFactor ?? topic.replicationFactor,
      totals,
    );
    return topic.partitionRows.flatMap(({ partition, replicas: now, bytes: size }, index): Change[] => {
      const replicas = proposed[index] ?? now;
      const copied = replicas.filter((nodeId) => !now.includes(nodeId)).length * (size ?? 0);
      return replicas.join() === now.join() ? [] : [{ topic: topic.name, partition, now, replicas, copied }];
    });
  });
}

function ChangeTable({
  title,
  rows,
}: {
  title: string;
  rows: readonly { readonly partition: string; readonly now: string; readonly next: string }[];
}) {
  return (
    <div className="scroll" tabIndex={0} role="region" aria-label="What changes">
      <table className="plain-table">
        <thead>
          <tr>
            <th>Partition</th>
            <th>{title} now</th>
            <th>Afterwards</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ partition, now, next }) => (
            <tr key={partition}>
              <td>{partition}</td>
              <td>{now}</td>
              <td>{next}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
