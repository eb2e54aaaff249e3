import { Injectable, type OnModuleDestroy } from '@nestjs/common';

/** Stands for a database, whose pool closes when the application shuts down. */
@Injectable()
export class Ledger implements OnModuleDestroy {
  readonly charges = new Map<string, number>();
  private isOpen = true;

  async charge(id: string, amount: number): Promise<void> {
    if (!this.isOpen) throw new Error('the pool is closed');
    this.charges.set(id, amount);
  }

  onModuleDestroy(): void {
    this.isOpen = false;
  }
}
