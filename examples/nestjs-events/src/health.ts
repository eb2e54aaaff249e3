import { MillraceServer } from '@millrace/nestjs';
import { Controller, Get } from '@nestjs/common';
import { HealthCheck, HealthCheckService, HealthIndicatorService } from '@nestjs/terminus';

@Controller('health')
export class HealthController {
  constructor(
    private readonly checks: HealthCheckService,
    private readonly indicators: HealthIndicatorService,
    private readonly server: MillraceServer,
  ) {}

  @Get()
  @HealthCheck()
  check() {
    return this.checks.check([
      async () => {
        const { isHealthy, problems } = await this.server.health({ timeoutMs: 2000 });
        const kafka = this.indicators.check('kafka');
        return isHealthy ? kafka.up() : kafka.down({ problems });
      },
    ]);
  }
}
