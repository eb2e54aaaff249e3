import { Link } from 'wouter';
import type { GroupRow } from '../../api.js';
import { path, useApi } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { count } from '../format.js';
import { Loaded, Name, NoneYet, Page } from '../parts.js';

export function GroupState({ state }: { state: string }) {
  const kind = state === 'Stable' ? 'good' : /Rebalanc|Assigning|Reconciling/.test(state) ? 'warning' : '';
  return <span className={`badge ${kind}`}>{state === '' ? 'unknown' : state}</span>;
}

export const groupColumns: readonly Column<GroupRow>[] = [
  {
    title: 'Group',
    width: 'minmax(110px, 4fr)',
    isName: true,
    by: ({ groupId }) => groupId,
    show: ({ groupId }) => (
      <Link href={path('groups', groupId)}>
        <Name text={groupId} />
      </Link>
    ),
  },
  { title: 'State', width: '140px', by: ({ state }) => state, show: ({ state }) => <GroupState state={state} /> },
  {
    title: 'Lag',
    width: '92px',
    isNumber: true,
    by: ({ lag }) => lag,
    show: ({ lag, isBeyondEnd }) => (isBeyondEnd === true ? <span className="badge warning">past end</span> : count(lag)),
  },
  { title: 'Type', width: '70px', isSecondary: true, by: ({ type }) => type, show: ({ type }) => type },
  {
    title: 'Topics',
    width: 'minmax(120px, 3fr)',
    isExtra: true,
    isCut: true,
    show: ({ topics }) => <span title={topics.join(', ')}>{topics.join(', ')}</span>,
  },
];

export function GroupsPage() {
  const query = useApi<GroupRow[]>('/api/groups');
  return (
    <Page title="Consumer groups">
      <Loaded query={query}>
        {(groups) => (
          <FilteredTable
            label="Consumer groups"
            noun="group"
            filterBy="group or topic"
            rows={groups}
            textOf={({ groupId, topics }) => `${groupId} ${topics.join(' ')}`}
            columns={groupColumns}
            keyOf={({ groupId }) => groupId}
            empty={
              <NoneYet noun="group">
                <h2>No group yet</h2>
                <p>Groups appear here when a consumer with a group ID connects.</p>
              </NoneYet>
            }
          />
        )}
      </Loaded>
    </Page>
  );
}
