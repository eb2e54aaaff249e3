/** Receives records as the server finds them. */
import { useEffect, useState } from 'react';
import type { ApiError, ListEnd, RecordEvents, RecordRow } from '../api.js';
import type { RecordOrder } from '../record-order.js';

export interface RecordStream {
  readonly rows: readonly RecordRow[];
  readonly progress: RecordEvents['progress'];
  /** Null until the stored records are read. */
  readonly end: ListEnd | null;
  readonly failure: ApiError | null;
}

/** Older rows leave a live list. */
const MAX_ROWS = 5_000;
const nothing: RecordStream = {
  rows: [],
  progress: { scanned: 0, matched: 0, skipped: 0, waiting: 0, undecoded: { count: 0, first: null } },
  end: null,
  failure: null,
};

export const rowKey = ({ partition, offset }: Pick<RecordRow, 'partition' | 'offset'>): string => `${partition}-${offset}`;

/** Reads from `address` again whenever it changes. */
export function useRecordStream(address: string, order: RecordOrder): RecordStream {
  const [stream, setStream] = useState(nothing);
  useEffect(() => {
    setStream(nothing);
    const source = new EventSource(address);
    let state = nothing;
    const rows = new Map<string, RecordRow>();
    let hasOtherRows = false;
    let frame = 0;
    const sortRows = (): void => {
      const sorted = [...rows.values()].sort(order);
      for (const row of sorted.splice(MAX_ROWS)) rows.delete(rowKey(row));
      state = { ...state, rows: sorted };
      hasOtherRows = false;
    };
    // Many events can come between two frames. The page changes once for all of them.
    const change = (changes: Partial<RecordStream>): void => {
      state = { ...state, ...changes };
      if (frame === 0)
        frame = requestAnimationFrame(() => {
          frame = 0;
          if (hasOtherRows) sortRows();
          setStream(state);
        });
    };
    const on = <Name extends keyof RecordEvents>(name: Name, run: (data: RecordEvents[Name]) => void): void =>
      source.addEventListener(name, (event) => run(JSON.parse((event as MessageEvent<string>).data) as RecordEvents[Name]));
    on('withdrawn', (places) => places.forEach((place) => rows.delete(rowKey(place))));
    on('records', (received) => {
      for (const row of received) rows.set(rowKey(row), row);
      hasOtherRows = true;
      // A tab in the background gets no frames, but still gets records.
      if (rows.size > 2 * MAX_ROWS) sortRows();
      change({});
    });
    on('progress', (progress) => change({ progress }));
    on('listed', (end) => change({ end }));
    on('end', (end) => {
      source.close();
      change({ end });
    });
    on('failure', (failure) => {
      source.close();
      change({ failure });
    });
    // Without this the browser would connect again and send all records twice.
    source.addEventListener('error', () => {
      source.close();
      change({ failure: { code: 'STOPPED', message: 'The connection to the console broke off.' } });
    });
    return () => {
      source.close();
      cancelAnimationFrame(frame);
    };
  }, [address, order]);
  return stream;
}
