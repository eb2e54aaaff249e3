/** The producers of both APIs behind one interface, and the stories of sends and of transactions. */
import { Producer } from '@millrace/producer';
import { REQUEST_TIMEOUT_MS, type Scene, sceneTopics } from './scene.js';

type Entry = { topic: string; key: string; value: string };
type Send = (entries: Entry[]) => Promise<unknown>;

const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
/** A batch of this size is compressed in steps, while other calls and faults go on. */
const LARGE_VALUE_BYTES = 140_000;

interface AnyProducer {
  send: Send;
  begin(): Promise<{ send: Send; sendOffset(offset: number): Promise<void>; commit(): Promise<void>; abort(): Promise<void> }>;
  close(): Promise<void>;
}

async function producerOf(scene: Scene, idempotent: boolean, maxInFlight?: number, transactionalId?: string): Promise<AnyProducer> {
  const codec = scene.choose('codec', [0, 0, 1, 2, 3, 4]);
  if (scene.api === 'millrace') {
    const producer = new Producer({
      ...scene.options,
      enableIdempotence: idempotent,
      maxInFlightRequestsPerConnection: maxInFlight,
      transactionalId,
      batchSize: scene.oneOf([100, 1_000]),
      compression: codecs[codec],
      ...(!scene.isPatient && { maxBlockMs: 1_500, deliveryTimeoutMs: 2 * REQUEST_TIMEOUT_MS }),
    });
    const sendWith =
      (sender: Pick<Producer, 'send'>): Send =>
      (entries) =>
        Promise.all(entries.map((entry) => sender.send(entry)));
    return {
      send: sendWith(producer),
      close: () => producer.close({ timeoutMs: scene.isCalm ? 15_000 : 3_000 }),
      async begin() {
        const open = await producer.beginTransaction();
        const sendOffset = (offset: number) => open.sendOffsets({ groupId: 'g' }, [{ topic: 'b', partition: 0, offset }]);
        return { send: sendWith(open), sendOffset, commit: () => open.commit(), abort: () => open.abort() };
      },
    };
  }
  const { kafka, options } = scene.kafkajs();
  // It draws no random number, so that the seeds that have failed keep their scenes.
  const isDefault = maxInFlight === undefined && transactionalId === undefined;
  const producer = kafka.producer({
    ...options,
    idempotent: idempotent && isDefault ? undefined : idempotent,
    maxInFlightRequests: maxInFlight,
    transactionalId,
  });
  await producer.connect();
  const sendWith =
    (sender: Pick<typeof producer, 'sendBatch'>): Send =>
    (entries) =>
      sender.sendBatch({
        acks: idempotent ? -1 : scene.oneOf([-1, 1]),
        compression: scene.oneOf([0, codec, codec]),
        topicMessages: entries.map(({ topic, ...message }) => ({ topic, messages: [message] })),
      });
  return {
    send: sendWith(producer),
    close: () => producer.disconnect(),
    async begin() {
      const open = await producer.transaction();
      const sendOffset = (offset: number) =>
        open.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 'b', partitions: [{ partition: 0, offset: String(offset) }] }] });
      return { ...open, send: sendWith(open), sendOffset };
    },
  };
}

/** Makes the records of each call. Their values count up. */
function entryMaker(scene: Scene): () => Entry[] {
  let next = 0;
  const hasLarge = scene.choose('large values', [true, false]);
  // On the narrow link, one such value takes longer than the request timeout, so no attempt could succeed.
  if (hasLarge) scene.simulation.network.setBandwidth('app', Infinity);
  return () =>
    Array.from({ length: scene.oneOf([1, 1, 3]) }, () => ({
      topic: scene.oneOf(sceneTopics),
      key: `k${scene.below(3)}`,
      value: String(next++).padEnd(hasLarge && scene.below(20) === 0 ? LARGE_VALUE_BYTES : 0),
    }));
}

export async function sends(scene: Scene): Promise<number> {
  const idempotent = scene.choose('idempotent', [true, false]);
  const maxInFlight = scene.choose('maxInFlight', [1, undefined]);
  const gapMs = scene.choose('gap', [2, 30]);
  const producer = await producerOf(scene, idempotent, maxInFlight);
  const nextEntries = entryMaker(scene);
  const acknowledged = new Set<number>();
  const errors: Error[] = [];
  // Otherwise the first wait for metadata would be all that most seeds test.
  if (scene.choose('knows its topics', [true, true, false]))
    await producer.send(sceneTopics.map((topic, index) => ({ topic, key: 'first', value: String(-1 - index) })));
  for (let left = 20 + scene.below(60); left > 0; left--) {
    const entries = nextEntries();
    const sent = scene.track('send', producer.send(entries)).then((error) => {
      if (error !== null) errors.push(error);
      else for (const { value } of entries) acknowledged.add(Number(value));
    });
    scene.disturb(20);
    if (gapMs > 2 && scene.below(30) === 0) await sent;
    else if (scene.below(3) > 0) await scene.wait(scene.below(gapMs));
  }
  const waits = scene.choose('waits before close', [true, false]);
  if (waits) await scene.settled(60_000);
  await scene.close(() => producer.close());
  await scene.settled(100);
  await scene.recover();
  const log = await scene.readLog();
  const written = log.filter(({ value }) => acknowledged.has(value));
  scene.demand(new Set(written.map(({ value }) => value)).size === acknowledged.size, 'loss: the log lacks an acknowledged record');
  if (idempotent || scene.isCalm || maxInFlight === 1) scene.demandOrder(written);
  if (idempotent || scene.isCalm) scene.demandNoDuplicates(log);
  if (scene.isCalm || (scene.isPatient && waits)) scene.demand(errors.length === 0, `rejected: send: ${errors[0]?.message}`);
  return log.length;
}

interface Attempt {
  readonly values: number[];
  /** What the calls have told the program. */
  outcome: 'committed' | 'aborted' | 'unknown';
}

export async function transactions(scene: Scene): Promise<number> {
  const producer = await producerOf(scene, true, scene.choose('maxInFlight', [1, undefined]), 'payments');
  const nextEntries = entryMaker(scene);
  const attempts: Attempt[] = [];
  let isClosing = false;
  const succeeds = async (name: string, call: () => Promise<unknown>): Promise<boolean> => {
    scene.disturb(5);
    const error = await scene.track(name, call());
    scene.note(`${name}: ${error?.message ?? 'done'}`);
    scene.demand(error === null || !scene.isCalm || isClosing, `rejected: ${name}: ${error?.message}`);
    return error === null;
  };
  const transact = async (): Promise<void> => {
    let open!: Awaited<ReturnType<AnyProducer['begin']>>;
    if (!(await succeeds('begin', async () => (open = await producer.begin())))) return scene.recover();
    const attempt: Attempt = { values: [], outcome: 'aborted' };
    const calls = [scene.track('sendOffsets', open.sendOffset(attempts.push(attempt)))];
    for (let left = 1 + scene.below(4); left > 0; left--) {
      const entries = nextEntries();
      attempt.values.push(...entries.map(({ value }) => Number(value)));
      calls.push(scene.track('send', open.send(entries)));
      scene.disturb(15);
      if (scene.below(2) === 0) await scene.oneOf([Promise.all(calls), scene.wait(scene.below(40))]);
    }
    for (const end of scene.oneOf([['abort'], ['abort', 'abort'], ['commit', 'abort'], ['commit', 'commit', 'abort']])) {
      if (end === 'commit') attempt.outcome = 'unknown';
      if (await succeeds(end, () => open[end]())) return void (attempt.outcome = end === 'commit' ? 'committed' : 'aborted');
      if (scene.below(2) === 0) await scene.recover();
    }
  };
  const program = (async () => {
    for (let left = 5; left > 0; left--) if (!isClosing) await transact();
  })();
  const waits = scene.choose('waits before close', [true, true, false]);
  await (waits ? program : Promise.race([program, scene.wait(scene.below(2_000))]));
  // Our own API calls an unknown outcome fatal. Programs for kafkajs expect to go on, though they may first learn of that outcome.
  const isStuck = async (): Promise<Error | null> => scene.recover().then(() => scene.track('begin', producer.begin()));
  const stuck = waits && scene.api === 'kafkajs' ? (await isStuck()) && (await isStuck()) : null;
  await scene.close(() => ((isClosing = true), producer.close()));
  await scene.settled(3_000);
  await program;
  await scene.recover();
  // A successor ends the transaction that may be left open.
  await new Producer({ ...scene.observer, transactionalId: 'payments' }).beginTransaction();
  const log = await scene.readLog();
  const visible = attempts.map(({ values }) => log.filter(({ value }) => values.includes(value)).length);
  for (const [index, { values, outcome }] of attempts.entries()) {
    const allowed = { committed: [values.length], aborted: [0], unknown: [0, values.length] }[outcome];
    scene.demand(
      allowed.includes(visible[index]!),
      `atomicity: ${visible[index]} of ${values.length} records of ${outcome} transaction ${index + 1} are visible`,
    );
  }
  const offset = (await scene.admin.listConsumerGroupOffsets('g'))[0]?.offset ?? 0;
  scene.demand(
    offset === visible.findLastIndex(Boolean) + 1,
    `atomicity: the offset of transaction ${offset} is committed, with records ${visible.join()}`,
  );
  scene.demandOrder(log);
  scene.demand(stuck === null, `stuck: no transaction begins after the outage: ${stuck?.message}`);
  return log.length;
}
