/** Produce in a closed loop: each response triggers the next request. */
import type { LoadResult, ProduceJob } from './jobs.js';
import type { LoadConnection } from './load-connection.js';
import { LoadRun } from './load-run.js';
import { ProduceResponses } from './produce-responses.js';
import { compressedBatch, encodeBatch, produceFrame } from './request-frames.js';

export async function produceLoad(job: ProduceJob): Promise<LoadResult> {
  const run = new LoadRun(job);
  const { requestBytes, codec } = job;
  const batch = codec === undefined ? encodeBatch(requestBytes, Date.now()).bytes : await compressedBatch(requestBytes, Date.now(), codec);
  try {
    const producers: Producer[] = [];
    for (let i = 0; i < job.connections; i++) producers.push(await openProducer(run, job, i, batch));
    for (const producer of producers) producer.start();
    if (job.requestsEach === undefined) return await run.time();
    return await run.time(Promise.all(producers.map(({ finished }) => finished)).then(() => undefined));
  } finally {
    run.close();
  }
}

interface Producer {
  /** Sends the first requests. */
  start(): void;
  /** Resolves after `requestsEach` responses. */
  finished: Promise<void>;
}

async function openProducer(run: LoadRun, job: ProduceJob, index: number, batch: Uint8Array): Promise<Producer> {
  const { topic, acks, partitions } = job;
  const partitionAt = (turn: number): number =>
    partitions === undefined ? index : (Math.floor((index * partitions) / job.connections) + turn) % partitions;
  const frames = Array.from({ length: Math.max(job.inFlight, partitions ?? 1) }, (_, turn) =>
    produceFrame({ topic, acks, partition: partitionAt(turn) }, turn, batch),
  );
  const responses = new ProduceResponses(topic, frames.length);
  let toSend = job.requestsEach ?? Infinity;
  let toResponse = toSend;
  let finish: () => void = () => undefined;
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  let turn = 0;
  const send = (): void => {
    if (!run.sending || toSend <= 0) return;
    toSend--;
    connection.send(frames[turn]!);
    turn = (turn + 1) % frames.length;
  };
  const connection: LoadConnection = await run.connect((head) => {
    responses.check(head);
    run.window.add(batch.length);
    send();
    if (--toResponse === 0) finish();
  });
  const start = (): void => {
    for (let i = 0; i < job.inFlight; i++) send();
  };
  return { start, finished };
}
