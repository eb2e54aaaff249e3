/** Finds pages, topics, groups, schemas, connectors and Streams applications from the keyboard. */
import { Dialog as BaseDialog } from '@base-ui/react/dialog';
import { useQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import type { ConnectorRow, GroupRow, StreamsList, TopicRow } from '../api.js';
import { splitAtLetters } from '../matches.js';
import { call, path } from './api-client.js';
import { Marks } from './marks.js';

interface Target {
  readonly name: string;
  readonly kind: string;
  readonly href: string;
}

const pages: readonly Target[] = [
  { name: 'Overview', kind: 'page', href: '/' },
  { name: 'Topics', kind: 'page', href: '/topics' },
  { name: 'Consumer groups', kind: 'page', href: '/groups' },
  { name: 'Queues', kind: 'page', href: '/queues' },
  { name: 'Schemas', kind: 'page', href: '/schemas' },
  { name: 'Connectors', kind: 'page', href: '/connectors' },
  { name: 'Streams', kind: 'page', href: '/streams' },
  { name: 'Transactions', kind: 'page', href: '/transactions' },
  { name: 'Access: ACLs', kind: 'page', href: '/access' },
  { name: 'Access: users', kind: 'page', href: '/access/users' },
  { name: 'Access: quotas', kind: 'page', href: '/access/quotas' },
  { name: 'Brokers', kind: 'page', href: '/brokers' },
  { name: 'Balance', kind: 'page', href: '/brokers/balance' },
];
const MAX_SHOWN = 50;

async function allTargets(): Promise<Target[]> {
  // One part of the cluster may be missing; the others are found all the same.
  const list = <T,>(address: string): Promise<T[]> => call<T[]>('GET', address).catch(() => []);
  const [topics, groups, subjects, connectors, streams] = await Promise.all([
    list<TopicRow>('/api/topics'),
    list<GroupRow>('/api/groups'),
    list<string>('/api/subjects'),
    list<ConnectorRow>('/api/connectors'),
    call<StreamsList>('GET', '/api/streams').catch(() => ({ applications: [] })),
  ]);
  return [
    ...pages,
    ...topics.map(({ name }) => ({ name, kind: 'topic', href: path('topics', name) })),
    ...groups.map(({ groupId }) => ({ name: groupId, kind: 'group', href: path('groups', groupId) })),
    ...groups.flatMap(({ groupId, type }) => (type === 'share' ? [{ name: groupId, kind: 'queue', href: path('queues', groupId) }] : [])),
    ...subjects.map((name) => ({ name, kind: 'schema', href: path('schemas', name) })),
    ...connectors.map(({ name }) => ({ name, kind: 'connector', href: path('connectors', name) })),
    ...streams.applications.map(({ applicationId: name }) => ({ name, kind: 'topology', href: path('streams', name) })),
  ];
}

/** The better a name fits, the lower the number. Infinity: not at all. Letters may be left out: `odev` finds `order-events`. */
function distance(name: string, wanted: string): number {
  const lower = name.toLowerCase();
  const at = lower.indexOf(wanted);
  if (at >= 0) return at + name.length / 1_000;
  let from = 0;
  for (const letter of wanted) {
    from = lower.indexOf(letter, from) + 1;
    if (from === 0) return Infinity;
  }
  return 1_000 + from;
}

export function Search({ onClose }: { onClose: () => void }) {
  const [, navigate] = useLocation();
  const [text, setText] = useState('');
  const [selected, setSelected] = useState(0);
  const { data: targets = pages } = useQuery({ queryKey: ['search'], queryFn: allTargets, refetchInterval: false });
  const wanted = text.trim().toLowerCase();
  const found = targets
    .map((target) => ({ target, distance: distance(target.name, wanted) }))
    .filter((one) => one.distance < Infinity)
    .toSorted((left, right) => (wanted === '' ? 0 : left.distance - right.distance))
    .slice(0, MAX_SHOWN)
    .map(({ target }) => target);
  const current = Math.min(selected, found.length - 1);
  const open = (target: Target | undefined): void => {
    if (target === undefined) return;
    onClose();
    navigate(target.href);
  };
  useEffect(() => {
    // Chromium returns a promise here, which React would call as the cleanup function.
    document.getElementById(`found-${current}`)?.scrollIntoView({ block: 'nearest' });
  }, [current]);
  return (
    <BaseDialog.Root open onOpenChange={(isOpen) => !isOpen && onClose()}>
      <BaseDialog.Portal>
        <BaseDialog.Backdrop className="backdrop" />
        <BaseDialog.Popup className="dialog search" aria-label="Search">
          <input
            type="text"
            role="combobox"
            aria-label="Search topics, groups and schemas"
            aria-expanded="true"
            aria-controls="found"
            aria-activedescendant={found.length === 0 ? undefined : `found-${current}`}
            placeholder="Topic, group, schema …"
            value={text}
            onChange={(event) => {
              setText(event.target.value);
              setSelected(0);
            }}
            onKeyDown={(event) => {
              if (event.key === 'Enter') open(found[current]);
              else if (event.key === 'ArrowDown') setSelected(Math.min(found.length - 1, current + 1));
              else if (event.key === 'ArrowUp') setSelected(Math.max(0, current - 1));
              else return;
              event.preventDefault();
            }}
          />
          <div role="listbox" id="found" aria-label="Found">
            {found.map((target, index) => (
              <div
                key={target.href}
                id={`found-${index}`}
                role="option"
                aria-selected={index === current}
                onClick={() => open(target)}
                onMouseMove={() => setSelected(index)}
              >
                <span>
                  <Marks pieces={splitAtLetters(target.name, wanted)} />
                </span>
                <span className="muted">{target.kind}</span>
              </div>
            ))}
          </div>
          {found.length === 0 && <p className="state">Nothing is called “{text}”.</p>}
        </BaseDialog.Popup>
      </BaseDialog.Portal>
    </BaseDialog.Root>
  );
}
