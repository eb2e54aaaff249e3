/** Limits the values in the JSON that users send. The largest body could otherwise become a gigabyte of objects. */
import { hasMoreJsonValues } from '@millrace/text';
import type { FastifyInstance } from 'fastify';
import { ConsoleError } from './errors.js';

export const MAX_JSON_VALUES = 1_000_000;

export function addJsonParser(server: FastifyInstance): void {
  const parse = server.getDefaultJsonParser('error', 'error');
  server.addContentTypeParser('application/json', { parseAs: 'buffer' }, (request, body: Buffer, done) => {
    if (hasMoreJsonValues(body, MAX_JSON_VALUES))
      done(new ConsoleError(400, 'WRONG_REQUEST', `the body has more than ${MAX_JSON_VALUES} values`));
    else void parse(request, body.toString(), done);
  });
}
