/**
 * A processor with every kind of store, each with and without a changelog. The events span more time than the retention, so segments have
 * expired and their tables are in use again. A store without a changelog has nothing but its file.
 */
import { join } from 'node:path';
import type { KeyValueStore, SessionStore, VersionedKeyValueStore, WindowStore } from '@millrace/streams';
import type { Packages } from './installation.js';

export const STORE_EVENTS = 60;
const STEP_MS = 20_000;
const RETENTION_MS = 120_000;
const keys = ['a', 'größe', 'k'.repeat(2_500)];

/** The last of the first `STORE_EVENTS` events is at `endMs`. */
export function storeEvent(number: number, endMs: number) {
  return { key: keys[number % keys.length]!, value: `${number}`, timestamp: endMs + (number + 1 - STORE_EVENTS) * STEP_MS };
}

export async function startStores(packages: Packages, bootstrapServers: string, directory: string) {
  const { json, KafkaStreams, keyValueStore, sessionStore, StreamsBuilder, text, versionedKeyValueStore, windowStore } = packages.streams!;
  const builder = new StreamsBuilder();
  const events = builder.stream<string, number>('events');
  const prefixes = ['logged', 'unlogged'];
  for (const prefix of prefixes) {
    const common = { key: text(), value: json<number>(), logging: prefix === 'logged' };
    const windows = { ...common, retentionMs: RETENTION_MS, windowSizeMs: STEP_MS };
    const stores = [
      keyValueStore({ ...common, name: `${prefix}-values` }),
      windowStore({ ...windows, name: `${prefix}-windows` }),
      windowStore({ ...windows, name: `${prefix}-duplicates`, retainDuplicates: true }),
      sessionStore({ ...common, name: `${prefix}-sessions`, retentionMs: RETENTION_MS }),
      versionedKeyValueStore({ ...common, name: `${prefix}-versions`, historyRetentionMs: RETENTION_MS }),
    ];
    for (const store of stores) builder.addStateStore(store);
    events.process(
      (context) => ({
        process({ key, value, timestamp }) {
          const store = <Store>(name: string): Store => context.getStateStore<Store>(`${prefix}-${name}`);
          store<KeyValueStore<string, number>>('values').put(key, value);
          store<WindowStore<string, number>>('windows').put(key, value, timestamp);
          for (const one of [value, -value]) store<WindowStore<string, number>>('duplicates').put(key, one, timestamp);
          store<SessionStore<string, number>>('sessions').put({ key, window: { start: timestamp - 5, end: timestamp } }, value);
          store<VersionedKeyValueStore<string, number>>('versions').put(key, value, timestamp);
        },
      }),
      { stores: stores.map(({ name }) => name) },
    );
  }
  const restoredFrom: number[] = [];
  const app = new KafkaStreams(builder.build(), {
    applicationId: 'stores',
    bootstrapServers,
    stateDir: join(directory, 'state'),
    commitIntervalMs: 200,
    consumer: { sessionTimeoutMs: 4_000, heartbeatIntervalMs: 500 },
    logLevel: 'silent',
    onRestore: ({ startOffset }) => void restoredFrom.push(startOffset),
  });
  await app.start();
  const contentsOf = (prefix: string) => ({
    values: [...app.keyValueStore(`${prefix}-values`).all()],
    windows: app.windowStore(`${prefix}-windows`).all(),
    duplicates: app.windowStore(`${prefix}-duplicates`).all(),
    sessions: app.sessionStore(`${prefix}-sessions`).all(),
    versions: keys.map((key) => app.versionedKeyValueStore(`${prefix}-versions`).history(key)),
  });
  return { app, restoredFrom, contents: () => JSON.parse(JSON.stringify(prefixes.map(contentsOf))) };
}
