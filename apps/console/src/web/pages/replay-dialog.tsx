/** Replays the dead letters that a list has counted. */
import { useState } from 'react';
import type { DeadLetterList, ReplayRequest } from '../../api.js';
import { replayDeadLetters } from '../../commands.js';
import { call, path, useChange } from '../api-client.js';
import { count, plural } from '../format.js';
import { Dialog, Field, FormEnd, SameInShell } from '../parts.js';

export function ReplayDialog({
  list,
  source: { topic, topicId },
  groupId,
  onClose,
}: {
  list: DeadLetterList;
  source: NonNullable<DeadLetterList['source']>;
  groupId: string | undefined;
  onClose: () => void;
}) {
  const [to, setTo] = useState('');
  const [skip, setSkip] = useState('');
  const [allowOtherGroups, setAllowOtherGroups] = useState(false);
  const request: ReplayRequest = {
    topicId,
    ends: list.ends,
    ...(groupId !== undefined && { groupId }),
    ...(to.trim() !== '' && { to: to.trim() }),
    allowOtherGroups,
    skip: Array.from(skip.matchAll(/(\d+):(\d+)/g), ([, partition, offset]) => ({ partition: Number(partition), offset: Number(offset) })),
  };
  const replay = useChange(
    (confirmed: ReplayRequest) =>
      call<{ replayed: number; skipped: number }>('POST', `/api${path('topics', topic, 'dead-letters', 'replay')}`, confirmed),
    (_, { replayed, skipped }) => `Replayed ${plural(replayed, 'dead letter')}${skipped === 0 ? '' : `, and gave up ${count(skipped)}`}.`,
  );
  // A refusal names one of the options as its remedy.
  const [showsOptions, setShowsOptions] = useState(false);
  if (!showsOptions && replay.error?.code === 'REPLAY_REFUSED') setShowsOptions(true);
  return (
    <Dialog title={`Replay ${plural(list.count, 'dead letter')}?`} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          replay.start(request, onClose);
        }}
      >
        <p>
          Each is written once more to {request.to ?? (list.origins.join(' or ') || 'its topic')}, and leaves this list.{' '}
          {request.skip?.length !== 0 && 'Those that you give up leave it without being written. '}
          Dead letters that arrive after this count stay.
        </p>
        {showsOptions ? (
          <>
            <div className="fields">
              <Field label="To the topic (--to)">
                <input value={to} placeholder="the original" autoComplete="off" onChange={(event) => setTo(event.target.value)} />
              </Field>
              <Field label="Give up (--skip)" hint="No replay sends these.">
                <input
                  value={skip}
                  placeholder="partition:offset"
                  pattern="\s*(\d+:\d+([\s,]+|$))*"
                  title="Such as 0:17, 1:4"
                  autoComplete="off"
                  onChange={(event) => setSkip(event.target.value)}
                />
              </Field>
            </div>
            <label>
              <input type="checkbox" checked={allowOtherGroups} onChange={(event) => setAllowOtherGroups(event.target.checked)} /> Other
              groups may get these records twice (--allow-other-groups)
            </label>
          </>
        ) : (
          <div>
            <button type="button" className="text-button" onClick={() => setShowsOptions(true)}>
              Show options
            </button>
          </div>
        )}
        <SameInShell command={replayDeadLetters(topic, request)} title="This command also replays later ones" />
        <FormEnd action="Replay" change={replay} onClose={onClose} />
      </form>
    </Dialog>
  );
}
