import { MILLRACE_TRANSPORT, MillraceClient, MillraceContext } from '@millrace/nestjs';
import { Body, Controller, Inject, Post } from '@nestjs/common';
import { Ctx, EventPattern, Payload } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';
import { Ledger } from './ledger';

interface Order {
  customer: string;
  price: number;
}

@Controller()
export class OrdersController {
  constructor(
    @Inject('EVENTS') private readonly events: MillraceClient,
    private readonly ledger: Ledger,
  ) {}

  @Post('orders')
  async place(@Body() order: Order): Promise<void> {
    await lastValueFrom(this.events.emit('order.placed', { key: order.customer, value: order }));
  }

  @EventPattern<string>('order.placed', MILLRACE_TRANSPORT)
  async bill(@Payload() order: Order, @Ctx() context: MillraceContext): Promise<void> {
    if (!(order.price > 0)) throw Object.assign(new Error(`invalid price: ${order.price}`), { retriable: false });
    // A record can be redelivered, so its position is the idempotency key.
    await this.ledger.charge(`${context.getPartition()}-${context.getMessage().offset}`, order.price);
  }
}
