/**
 * Gets the real error out of a handler. NestJS replaces it by `{ status: 'error', message: 'Internal server error' }`, which has neither
 * `retriable` nor a cause for the dead letter. A filter of ours cannot simply catch it: NestJS calls only the first filter that matches, so
 * the application's filters would not run. Our filter comes first, notes the error while NestJS tests whether it matches, and never matches.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { Catch, HttpException, UseFilters, UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { RpcException, type MessageHandler } from '@nestjs/microservices';
import { catchError, EMPTY, isObservable, lastValueFrom, mergeMap, Observable, of, throwError } from 'rxjs';
import type { MillraceContext } from './context.js';

interface Call {
  failure?: { readonly error: unknown };
}

const calls = new AsyncLocalStorage<Call>();

class NeverThrown {
  static [Symbol.hasInstance](error: unknown): boolean {
    const call = calls.getStore();
    if (call !== undefined) call.failure = { error };
    return false;
  }
}

class WatchingFilter {
  catch(error: unknown): never {
    throw error;
  }
}
Catch(NeverThrown)(WatchingFilter);

/** An observable can fail in any async context, such as that of a socket. This takes its error back to the context of its call. */
const keepContext: NestInterceptor = {
  intercept(_context, next) {
    const call = calls.getStore();
    if (call === undefined) return next.handle();
    const failInCall = (error: unknown): Observable<never> => new Observable((to) => calls.run(call, () => to.error(error)));
    return next.handle().pipe(catchError(failInCall));
  },
};

/** Several applications of one process, such as those of tests, share their classes. */
const watched = new WeakSet<object>();

/** Call it before NestJS binds the handlers to a server. Other transports get the same results from the method as without it. */
export function watchErrors(prototype: object, name: string, method: object): void {
  if (watched.has(method)) return;
  watched.add(method);
  UseFilters(new WatchingFilter())(prototype, name, { value: method });
  UseInterceptors(keepContext)(prototype, name, { value: method });
}

/** Resolves when the handler has finished, or when a filter has handled its error. @throws the error of the handler, a guard, a pipe or an interceptor */
export async function callHandler(handler: MessageHandler, payload: unknown, context: MillraceContext): Promise<void> {
  const call: Call = {};
  try {
    await calls.run(call, async () => {
      const result: unknown = await handler(payload, context);
      const values = isObservable(result) ? result : of(result);
      await lastValueFrom(values.pipe(mergeMap((value) => filterOutcome(call, value))), { defaultValue: undefined });
    });
  } catch (error) {
    // A filter can decide about retries with an error of its own.
    const isDeclared = error instanceof Error && 'retriable' in error;
    throw unwrapped(isDeclared || call.failure === undefined ? error : call.failure.error);
  }
}

/** After a failure, the values of a call come from a filter. Only a filter without any, such as `EMPTY`, has dealt with the record. */
function filterOutcome(call: Call, value: unknown): Observable<unknown> {
  const { failure } = call;
  if (failure === undefined) return EMPTY;
  // NestJS 11 emits the observable of an async filter as a value. Without a subscription, its error would be lost and the record committed.
  if (isObservable(value)) return value.pipe(mergeMap((inner) => filterOutcome(call, inner)));
  // Filters for HTTP return nothing, those for GraphQL the error, and those for requests a response that an event has no use for.
  return throwError(() => (value instanceof Error ? value : failure.error));
}

/** `ValidationPipe` keeps its findings in the response, and its message is only "Bad Request Exception". */
function withFindings(error: HttpException): HttpException {
  const { message } = Object(error.getResponse()) as { message?: unknown };
  if (Array.isArray(message) && message.every((line) => typeof line === 'string')) error.message = message.join('; ');
  return error;
}

/** An `RpcException` holds an error, or an object that can have `retriable`. */
function unwrapped(error: unknown): unknown {
  if (error instanceof HttpException) return withFindings(error);
  if (!(error instanceof RpcException) || 'retriable' in error) return error;
  const held: unknown = error.getError();
  if (held instanceof Error) return held;
  const { retriable } = Object(held) as { retriable?: unknown };
  return retriable === undefined ? error : Object.assign(error, { retriable });
}
