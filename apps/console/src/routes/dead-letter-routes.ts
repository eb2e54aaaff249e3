/** The dead letters of a queue or of a topic, with the code of `millrace dead-letters`. */
import { type ClientOptions, Kafka, type ReplayResult } from '@millrace/client';
import { type LetterSource, replayLetters, type Session } from '@millrace/client/internal';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { DeadLetterList, ReplayRequest } from '../api.js';
import { deadLetterList } from '../dead-letter-list.js';
import { apiError, ConsoleError, UnknownOutcome } from '../errors.js';
import type { Services } from '../services.js';
import { checkMembers } from './produce-routes.js';
import { type OfTopic, viewOf } from './record-routes.js';

/** A consumer would wait without end for a partition that has no leader. */
const MAX_WAIT_MS = 300_000;

/** @param direct keeps its connections to a silent broker, which may still carry out a write */
export function addDeadLetterRoutes(server: FastifyInstance, services: Services, direct: ClientOptions): void {
  const { admin, bootstrapServers, changes, cluster, decoder, groups, masks, timers } = services;
  const running = new Set<AbortController>();
  server.addHook('preClose', async () => running.forEach((one) => one.abort(new ConsoleError(503, 'STOPPED', 'The console has stopped.'))));

  server.get<OfTopic>('/api/topics/:topic/dead-letters', (request, reply) =>
    list(request, reply, { topic: request.params.topic }, request.query['group']),
  );

  server.get<Pick<OfTopic, 'Querystring'> & { Params: { group: string } }>('/api/groups/:group/dead-letters', async (request, reply) => {
    const { group: groupId } = request.params;
    const type = (await groups.read()).get(groupId)?.row.type ?? 'share';
    if (type === 'share') return list(request, reply, { groupId }, groupId);
    throw new ConsoleError(404, 'GROUP_ID_NOT_FOUND', `${groupId} is not a share group. Open its dead-letter topic.`);
  });

  server.post<OfTopic & { Body: ReplayRequest }>('/api/topics/:topic/dead-letters/replay', async ({ params: { topic }, body, user }) => {
    const { topicId, ends, ...options } = checkedReplay(body);
    // A copy keeps the masks of its original, but not those of the dead-letter topic.
    if (options.to !== undefined && masks.of(topic, user.role) !== null)
      throw new ConsoleError(403, 'MASKED', `Your role may not see all of ${topic}, so its records cannot be sent to another topic.`);
    const replay = (session: Session): Promise<ReplayResult> => replayLetters(session, { topic }, options, { topicId, ends });
    try {
      return await inSession({ kafka: new Kafka(direct), admin: changes }, new AbortController(), replay);
    } catch (error) {
      const { status, code, message } = apiError(error, bootstrapServers);
      // The replay refuses a dead letter with a plain error, which says how many came before it.
      if (error?.constructor === Error) throw new ConsoleError(409, 'REPLAY_REFUSED', message);
      if (status === 404 || code.endsWith('AUTHORIZATION_FAILED')) throw error;
      throw new UnknownOutcome(status, code, `The list shows which dead letters still wait, and none is replayed twice. ${message}`);
    } finally {
      cluster.refresh();
    }
  });

  function list(
    request: Pick<FastifyRequest<OfTopic>, 'query' | 'user'>,
    reply: FastifyReply,
    source: LetterSource,
    groupId: string | undefined,
  ): Promise<DeadLetterList> {
    const view = viewOf(services, request);
    const ending = new AbortController();
    reply.raw.on('close', () => ending.abort());
    if (reply.raw.closed || reply.sent) ending.abort();
    return inSession({ kafka: new Kafka(services.client), admin }, ending, (session) =>
      deadLetterList(session, source, groupId, (record) => decoder.decode(record, view)),
    );
  }

  async function inSession<T>(
    clients: Omit<Session, 'options'>,
    ending: AbortController,
    work: (session: Session) => Promise<T>,
  ): Promise<T> {
    const timer = timers.schedule(MAX_WAIT_MS, () =>
      ending.abort(new ConsoleError(504, 'REQUEST_TIMED_OUT', 'This took more than five minutes.')),
    );
    running.add(ending);
    try {
      return await work({ ...clients, options: { signal: ending.signal } });
    } finally {
      timer.cancel();
      running.delete(ending);
    }
  }
}

function checkedReplay(body: ReplayRequest): ReplayRequest {
  checkMembers(body, ['topicId', 'ends', 'groupId', 'to', 'allowOtherGroups', 'skip']);
  const { topicId, ends, groupId = '', to = '', allowOtherGroups = false, skip = [] } = body;
  const expect = (isRight: boolean, message: string): void => {
    if (!isRight) throw new ConsoleError(400, 'WRONG_REQUEST', message);
  };
  const hasEnds = typeof ends === 'object' && ends !== null && Object.values(ends).every(Number.isSafeInteger);
  expect(typeof topicId === 'string' && hasEnds, 'topicId and ends: expected those of a list of dead letters');
  expect(typeof groupId === 'string' && typeof to === 'string', 'groupId and to: expected names');
  expect(typeof allowOtherGroups === 'boolean', 'allowOtherGroups: expected true or false');
  const arePlaces = Array.isArray(skip) && skip.every((one) => Number.isSafeInteger(one?.partition) && Number.isSafeInteger(one?.offset));
  expect(arePlaces, 'skip: expected a list of { partition, offset }');
  return body;
}
