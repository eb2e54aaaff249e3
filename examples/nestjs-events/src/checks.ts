import type { MillraceContext } from '@millrace/nestjs';
import { type CanActivate, type ExecutionContext, ForbiddenException, Injectable, ValidationPipe } from '@nestjs/common';

/** A record that fails with this error becomes a dead letter at once. */
const permanent = (error: unknown) => Object.assign(error as Error, { retriable: false });

const badRequest = new ValidationPipe().createExceptionFactory();
export const validation = new ValidationPipe({ exceptionFactory: (errors) => permanent(badRequest(errors)) });

@Injectable()
export class SourceGuard implements CanActivate {
  canActivate(host: ExecutionContext): boolean {
    const { headers } = host.switchToRpc().getContext<MillraceContext>().getMessage();
    if (headers['source'] !== 'shop') throw permanent(new ForbiddenException('the order is not from the shop'));
    return true;
  }
}
