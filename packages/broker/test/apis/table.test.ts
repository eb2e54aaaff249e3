import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { apiByKey } from '@millrace/protocol/internal/apis';
import { protocolPage } from '../../scripts/generated.js';
import { apiTable } from '../../src/internal.js';

describe('the API table', () => {
  test('is documented in docs/protocol.md', () => {
    const page = readFileSync(new URL('../../../../docs/protocol.md', import.meta.url), 'utf8');
    expect(page).toBe(protocolPage());
  });

  test("contains only versions that the codecs have, on Kafka's listeners", () => {
    for (const row of apiTable) {
      const api = apiByKey(row.key)!;
      expect([row.name, row.minVersion >= api.minVersion, row.maxVersion <= api.maxStableVersion]).toEqual([api.name, true, true]);
      for (const kind of row.on) expect(api.listeners).toContain(kind);
    }
  });

  test('loads the right handler for every row', async () => {
    for (const row of apiTable) {
      const handler = await row.load();
      expect([handler.request.apiKey, handler.response.apiKey]).toEqual([row.key, row.key]);
    }
  });
});
