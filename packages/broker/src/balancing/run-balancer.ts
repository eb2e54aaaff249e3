/** Drives the policy of @millrace/balancer for one term of the active controller. */
import { AutoBalancer, type AutoBalanceSettings } from '@millrace/balancer/internal';
import type { BrokerConfig } from '@millrace/config';
import { sleep } from '@millrace/platform/waiting';
import { type BalancingParts, ControllerPort } from './controller-port.js';

/** Resolves when the term has ended, or when the balancer is not wanted and has finished its moves. */
export async function runBalancer(parts: BalancingParts, isWanted: () => boolean, signal: AbortSignal): Promise<void> {
  const { platform, config } = parts;
  const balancer = new AutoBalancer(platform, new ControllerPort(parts, signal), signal);
  while (!signal.aborted && (balancer.isBusy || isWanted()))
    await sleep(platform.timers, await balancer.look(settingsOf(config())), { signal, keepAlive: false });
}

function settingsOf(config: BrokerConfig): AutoBalanceSettings {
  return {
    isEnabled: config.boolean('millrace.balancer.enable'),
    intervalMs: config.int('millrace.balancer.interval.ms'),
    deadBrokerMs: config.long('millrace.balancer.dead.broker.ms'),
    throttleBytesPerSecond: Math.min(Number.MAX_SAFE_INTEGER, config.long('millrace.balancer.throttle.bytes.per.second')),
    deleteDelayMs: config.long('log.segment.delete.delay.ms'),
  };
}
