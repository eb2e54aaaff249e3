import { describe, expect, test } from 'vitest';
import { tagExtensions } from '../src/extensions/extension-table.js';
import { runStateOf, runStateTag } from '../src/extensions/run-state.js';
import { acknowledgementDetailsOf, acknowledgementTags, recordLocksOf, recordLocksTag } from '../src/extensions/share-tags.js';
import { tagOfBytes } from '../src/extensions/tagged-fields.js';
import { ProtocolError } from '../src/protocol-error.js';

const hex = (data: Uint8Array): string => Buffer.from(data).toString('hex');

describe('extensions of the protocol', () => {
  test('each tag has one meaning', () => {
    const tags = Object.values(tagExtensions).map(({ tag }) => tag);
    expect(new Set(tags).size).toBe(tags.length);
  });

  test('writes the documented bytes for acknowledgements, and reads them back', () => {
    const details = {
      uncounted: [{ firstOffset: 1, lastOffset: 2 }],
      failures: [{ offset: 3, attempts: 4, exception: 'E', message: 'no', stack: '' }],
    };
    const unknownTags = acknowledgementTags(details);
    expect(unknownTags.map(({ tag, data }) => [tag, hex(data)])).toEqual([
      [19_812, '00000000000000010000000000000002'],
      [19_814, '0000000000000003000000040245036e6f01'],
    ]);
    expect(acknowledgementDetailsOf({ unknownTags })).toEqual(details);
  });

  test('writes the documented bytes for the state of a run, and reads them back', () => {
    const loneRecord = { topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 5, offset: 6 };
    const states = [
      { maxDeliveryCount: Infinity, loneDeliveryCount: 4, loneRecord: null },
      { maxDeliveryCount: 2, loneDeliveryCount: 4, loneRecord },
    ];
    const tags = states.map(runStateTag);
    expect(tags.map(({ tag, data }) => [tag, hex(data)])).toEqual([
      [19_818, '0000000000000004'],
      [19_818, '000000020000000400000000000000000000000000000001000000050000000000000006'],
    ]);
    expect(tags.map((tag) => runStateOf({ unknownTags: [tag] }))).toEqual(states);
    expect(runStateOf({ unknownTags: [tagOfBytes('runState', new Uint8Array(9))] })).toBeNull();
  });

  test('cuts a long error between characters', () => {
    const long = '€'.repeat(5_000);
    const unknownTags = acknowledgementTags({
      uncounted: [],
      failures: [{ offset: 0, attempts: 1, exception: long, message: long, stack: long }],
    });
    const [failure] = acknowledgementDetailsOf({ unknownTags }).failures;
    expect(failure).toMatchObject({ exception: '€'.repeat(42), message: '€'.repeat(341), stack: '€'.repeat(1_024) });
  });

  test('refuses truncated and overlapping ranges', () => {
    const range = { firstOffset: 1, lastOffset: 2 };
    const overlapping = acknowledgementTags({ uncounted: [range, range], failures: [] });
    for (const unknownTags of [overlapping, [tagOfBytes('uncountedReleases', new Uint8Array(9))]])
      expect(() => acknowledgementDetailsOf({ unknownTags })).toThrow(ProtocolError);
  });

  test('tells a broker with the fields for workers from one without', () => {
    expect(recordLocksOf({ unknownTags: [recordLocksTag(25_000)] })).toBe(25_000);
    expect(recordLocksOf({})).toBeNull();
  });
});
