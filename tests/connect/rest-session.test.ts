/** The same session with Apache's worker and with ours: same status codes, same JSON. Apache's responses are recorded. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32, gunzipSync } from 'node:zlib';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { mirrorCheckpoint, mirrorHeartbeat, mirrorSource } from '@millrace/connect-mirror';
import { expect, test } from 'vitest';
import { runSession, steps, type Response } from './rest-session.js';
import { workerProperties } from './worker-properties.js';
import { expectLoggedErrors } from '../settings/logged-errors.js';

/** Apache's default replaces the nulls of values too. Ours is a mode of its own. */
function withAutoForNulls(_name: string, json) {
  if (!String(json?.name).endsWith('replace.null.with.default')) return json;
  return 'default_value' in json ? { ...json, type: 'STRING', default_value: 'auto' } : { ...json, value: null };
}

const recorded = JSON.parse(
  gunzipSync(readFileSync(new URL('rest-session.json.gz', import.meta.url))).toString(),
  withAutoForNulls,
) as Response[];

/** Apache's worker was recorded without the plugins of Debezium and Confluent, so its lists of plugins lack them. */
const withoutDebezium = (responses: Response[]): Response[] =>
  JSON.parse(JSON.stringify(responses), (_name, json) =>
    Array.isArray(json) ? json.filter((plugin) => !/^io\.(?:debezium|confluent)\./.test(String(plugin?.class ?? plugin))) : json,
  );

/** Apache's JsonConverter always rounds, and has no option for it. */
const withoutRounding = (responses: Response[]): Response[] =>
  JSON.parse(JSON.stringify(responses), (_name, json) =>
    Array.isArray(json) ? json.filter((option) => option?.definition?.name !== 'key.converter.rounding.enabled') : json,
  );

/** The file source adds a checksum to the offsets that it stores itself. */
const withChecksum = (response: Response): Response =>
  JSON.parse(JSON.stringify(response), (_name, json) => (json?.position === 14 ? { ...json, checksum: crc32('one\ntwo\nthree\n') } : json));

test('the REST API responds as that of an Apache worker', async () => {
  expectLoggedErrors('a request has failed (error="Offset objects should either be null');
  const directory = mkdtempSync(join(tmpdir(), 'millrace-connect-'));
  writeFileSync(join(directory, 'lines.txt'), 'one\ntwo\nthree\n');
  const broker = await startBroker();
  const worker = await startWorker({
    properties: workerProperties(broker.bootstrapServers),
    connectors: [mirrorCheckpoint, mirrorHeartbeat, mirrorSource],
  });
  try {
    const responses = withoutRounding(withoutDebezium(await runSession(worker.url, directory)));
    for (const [index, { request, body }] of steps('/directory').entries())
      expect({ request, body, ...responses[index] }).toEqual({ request, body, ...withChecksum(recorded[index]) });
  } finally {
    await worker.stop();
    await broker.stop();
    rmSync(directory, { recursive: true });
  }
});
