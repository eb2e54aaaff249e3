/** The browser saves an export by itself, whatever its size, but does not tell the page why it has failed. So the page asks the console. */
import type { ExportState } from '../api.js';
import { call, newRequestId, path, type RequestError } from './api-client.js';
import { useToast } from './toasts.js';

const POLL_MS = 500;
/** The user or the browser may have declined the download. */
const MAX_POLLS_BEFORE_START = 120;

export function ExportLink({ topic, query }: { topic: string; query: URLSearchParams }) {
  const toast = useToast();
  const address = `/api${path('topics', topic, 'export')}?${query}`;
  return (
    <a
      className="button"
      href={address}
      download
      title="Download all records that match, as lines of JSON"
      onClick={(event) => {
        const id = newRequestId();
        event.currentTarget.href = `${address}&id=${id}`;
        void failureOf(id).then((failure) => failure !== null && toast(`The export of ${topic} is not complete.`, 'error', failure));
      }}
    >
      Export
    </a>
  );
}

async function failureOf(id: string): Promise<string | null> {
  try {
    for (let polls = 0; ; polls++) {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      const { hasBegun, hasEnded, failure } = await call<ExportState>('GET', `/api${path('exports', id)}`);
      if (hasEnded || (!hasBegun && polls >= MAX_POLLS_BEFORE_START)) return failure;
    }
  } catch (error) {
    return (error as RequestError).message;
  }
}
