/** Finds the handlers of all controllers. NestJS tells a server neither which handlers name it, nor which it leaves out. */
import { MetadataScanner, type DiscoveryService } from '@nestjs/core';
import { Transport } from '@nestjs/microservices';
import { PATTERN_HANDLER_METADATA, PATTERN_METADATA, TRANSPORT_METADATA } from '@nestjs/microservices/constants.js';
import { PatternHandler } from '@nestjs/microservices/enums/pattern-handler.enum.js';
import { watchErrors } from './handler-errors.js';

/** The ID of this transport, as in `@EventPattern('orders', MILLRACE_TRANSPORT)`. */
export const MILLRACE_TRANSPORT: symbol = Symbol.for('millrace.transport');

export interface HandlerProblem {
  readonly message: string;
  /** True if the server must not start. */
  readonly isFatal: boolean;
}

/** Prepares the handlers that we serve, and returns a problem for each of the others. */
export function prepareHandlers(discovery: DiscoveryService): HandlerProblem[] {
  const problems: HandlerProblem[] = [];
  const scanner = new MetadataScanner();
  for (const { metatype } of discovery.getControllers()) {
    const prototype = metatype?.prototype as Record<string, object>;
    for (const name of scanner.getAllMethodNames(prototype)) {
      const method = prototype[name]!;
      const kind: unknown = Reflect.getMetadata(PATTERN_HANDLER_METADATA, method);
      if (kind === undefined) continue;
      const transport = Reflect.getMetadata(TRANSPORT_METADATA, method) as Transport | symbol | undefined;
      const patterns = Reflect.getMetadata(PATTERN_METADATA, method) as unknown[];
      const report = (reason: string, isFatal = false): void => {
        problems.push({ message: `${metatype?.name}.${name} is not served by the Millrace transport: ${reason}`, isFatal });
      };
      if (transport !== undefined && transport !== MILLRACE_TRANSPORT) {
        report(`it names ${typeof transport === 'symbol' ? String(transport) : `Transport.${Transport[transport]}`}`);
      } else if (kind !== PatternHandler.EVENT) {
        const reason = 'it has @MessagePattern, which needs Transport.KAFKA on @millrace/kafkajs. For events, use @EventPattern';
        report(reason, transport === MILLRACE_TRANSPORT);
      } else {
        if (!patterns.every((pattern) => typeof pattern === 'string')) report('it has a pattern that is not the name of a topic');
        watchErrors(prototype, name, method);
      }
    }
  }
  return problems;
}
