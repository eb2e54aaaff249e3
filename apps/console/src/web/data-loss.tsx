/** Asks before a change of a setting that can lose data. */
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { LossRequest, TopicLoss } from '../api.js';
import { call, type ChangeState, type RequestError } from './api-client.js';
import { count, plural } from './format.js';

const MAX_LISTED = 8;

interface LossCheck {
  /** Calls `apply` if the change loses nothing, or if the form has shown its losses. */
  readonly submit: (apply: () => void) => void;
  /** Has a required checkbox, so that pressing Enter twice does not accept the loss. */
  readonly notice: ReactNode;
  /** For `FormEnd`. */
  readonly change: ChangeState;
}

export function useLossCheck(request: LossRequest, change: ChangeState): LossCheck {
  const check = useMutation<TopicLoss[], RequestError, LossRequest>({ mutationFn: (body) => call('POST', '/api/losses', body) });
  const losses = JSON.stringify(check.variables) === JSON.stringify(request) ? (check.data ?? []) : [];
  return {
    submit: (apply) => (losses.length > 0 ? apply() : check.mutate(request, { onSuccess: (found) => found.length === 0 && apply() })),
    notice: losses.length > 0 && <Losses losses={losses} />,
    change: { ...change, error: check.error ?? change.error, isPending: check.isPending || change.isPending },
  };
}

function Losses({ losses }: { losses: readonly TopicLoss[] }) {
  const total = losses.reduce((sum, { records }) => sum + (records ?? 0), 0);
  return (
    <div className={total > 0 ? 'notice error' : 'notice'} role="alert">
      <div className="stack">
        <strong>{total > 0 ? `This change deletes up to ${plural(total, 'record')}.` : 'This change can lose data.'}</strong>
        <ul>
          {losses.slice(0, MAX_LISTED).map(({ topic, consequence, records }) => (
            <li key={topic}>
              {topic}: {consequence}
              {records !== null && (records === 0 ? ', but the topic has no such records now' : `, up to ${count(records)} at once`)}.
            </li>
          ))}
          {losses.length > MAX_LISTED && <li>and {plural(losses.length - MAX_LISTED, 'more topic')}</li>}
        </ul>
        <label>
          {/* eslint-disable-next-line jsx-a11y/no-autofocus */}
          <input type="checkbox" required autoFocus /> I accept this loss
        </label>
      </div>
    </div>
  );
}
