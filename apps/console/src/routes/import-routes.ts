/** Writes the records of an exported file. */
import { decodeText } from '@millrace/text';
import type { FastifyError, FastifyInstance } from 'fastify';
import { IMPORT_TOO_LARGE, MAX_IMPORT_BYTES } from '../api.js';
import { beforeChange, ConsoleError, UnknownOutcome } from '../errors.js';
import { type FailedLine, importReport, lineNumbersAt } from '../import-report.js';
import { importedRecord, type ImportedRecord } from '../record-lines.js';
import type { Services } from '../services.js';
import { isRefusal } from '../topic-producer.js';
import { topicRules } from '../topic-rules.js';
import { turns } from '../turns.js';
import { flag } from './produce-routes.js';
import type { OfTopic } from './record-routes.js';

/** An import waits for this many records before it sends more, so that it ends soon after a failure or a stop. */
const RECORDS_PER_STEP = 500;

/** A record of a file, and the index at which its line begins. */
type Line = readonly [record: ImportedRecord, index: number];
type LineReader = (line: string) => Promise<ImportedRecord>;

export function addImportRoutes(server: FastifyInstance, services: Services): void {
  const { admin, bootstrapServers, producer, decoder, writer, cluster, clock, requestIds } = services;
  server.addContentTypeParser('application/jsonl', { parseAs: 'buffer' }, (_, body, done) => done(null, body));

  const importOptions = {
    bodyLimit: MAX_IMPORT_BYTES,
    errorHandler: (error: FastifyError): never => {
      throw error.code === 'FST_ERR_CTP_BODY_TOO_LARGE' ? new RangeError(IMPORT_TOO_LARGE) : error;
    },
  };

  /** Nothing is written unless all lines are right. */
  server.post<OfTopic>('/api/topics/:topic/import', importOptions, async (request) => {
    const { params, query, body } = request;
    if (!(body instanceof Uint8Array))
      throw new ConsoleError(415, 'WRONG_REQUEST', 'expected a file with the content type application/jsonl');
    const text = decodeText(body, 'the file', 'text');
    const target = await beforeChange(producer.open(params.topic), bootstrapServers);
    const recordOf = await beforeChange(importer(params.topic, target.partitions, query), bootstrapServers);
    const progress = { total: 0, written: 0, lastIndex: 0, failed: [] as FailedLine[] };
    const report = (): string => importReport(text, progress);
    const known = requestIds.of(request);
    const throwIfStopped = (): void => {
      if (known?.isStopped === true) throw new ConsoleError(409, 'IMPORT_STOPPED', `The import was stopped. ${report()}`);
    };
    // The file is read twice, because its records can take many times its size.
    for await (const step of steps(text, recordOf, report)) {
      throwIfStopped();
      progress.total += step.length;
    }
    try {
      for await (const step of steps(text, recordOf, report)) {
        throwIfStopped();
        const results = await Promise.allSettled(step.map(([record]) => target.send(record)));
        progress.failed = results.flatMap((result, at) =>
          result.status === 'rejected' ? [{ index: step[at]![1], error: result.reason as Error }] : [],
        );
        progress.written += step.length - progress.failed.length;
        progress.lastIndex = step.at(-1)![1];
        if (progress.failed.some(({ error }) => !isRefusal(error))) throw new UnknownOutcome(504, 'IMPORT_STOPPED', report());
        if (progress.failed.length > 0) throw new ConsoleError(400, 'IMPORT_STOPPED', report());
      }
    } finally {
      cluster.refresh();
    }
    return { records: progress.written };
  });

  /** The import finishes the step that it has sent, and its own response says what was written. */
  server.delete<{ Params: { id: string } }>('/api/imports/:id', ({ params }) => {
    requestIds.get(params.id).isStopped = true;
    return {};
  });

  /** Yields the records of a file in the steps in which they are sent. @param outcome begins the message about a wrong line */
  async function* steps(text: string, recordOf: LineReader, outcome: () => string): AsyncGenerator<Line[]> {
    const takeTurn = turns(clock);
    let step: Line[] = [];
    for (const { 0: line, index } of text.matchAll(/[^\r\n]+/g)) {
      await takeTurn();
      if (line.trim() === '') continue;
      try {
        step.push([await recordOf(line), index]);
      } catch (error) {
        throw new ConsoleError(400, 'WRONG_RECORD', `${outcome()} Line ${lineNumbersAt(text, [index])[0]}: ${(error as Error).message}`);
      }
      if (step.length < RECORDS_PER_STEP) continue;
      yield step;
      step = [];
    }
    if (step.length > 0) yield step;
  }

  async function importer(topic: string, partitions: number, query: OfTopic['Querystring']): Promise<LineReader> {
    const keepsPartitions = flag(query, 'partitions', true);
    const keepsTimes = flag(query, 'timestamps', true);
    const checkSchemas = flag(query, 'plain', false) ? null : await writer.schemaCheck(topic);
    const checkRules = await topicRules(admin, topic, clock.now());
    return async (line) => {
      const { partition, timestamp, ...content } = await importedRecord(line, topic, decoder);
      if (keepsPartitions && (partition ?? 0) >= partitions)
        throw new RangeError(`${topic} has no partition ${partition}. Add partitions, or do not keep them`);
      await checkSchemas?.(content);
      const record = {
        ...content,
        ...(keepsPartitions && partition !== undefined && { partition }),
        ...(keepsTimes && timestamp !== undefined && { timestamp }),
      };
      checkRules(record);
      return record;
    };
  }
}
