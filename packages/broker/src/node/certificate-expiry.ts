/** The metrics and the log line that announce the end of a listener's certificate, or of one of its issuers. */
import type { Validity } from '@millrace/key-stores';
import type { Platform } from '@millrace/platform';
import { DAY_MS } from '@millrace/text/time-units';

const WARNING_MS = 30 * DAY_MS;
/** Automatic renewal usually begins when a third of the lifetime is left. A short-lived certificate is late only after that. */
const WARNING_SHARE = 1 / 4;

export class CertificateExpiry {
  readonly #platform: Platform;
  readonly #listener: string;
  readonly #chain: () => readonly Validity[];
  #logged: { readonly message: string; readonly atMs: number } | null = null;

  /** @param chain returns the certificates in use, of which there is at least one */
  constructor(platform: Platform, listener: string, chain: () => readonly Validity[]) {
    this.#platform = platform;
    this.#listener = listener;
    this.#chain = chain;
    const secondsLeft = (): number => Math.floor((Math.min(...chain().map(({ untilMs }) => untilMs)) - platform.clock.now()) / 1000);
    platform.metrics.gauge(this.#metric('CertificateSecondsLeft'), secondsLeft);
    platform.metrics.gauge(this.#metric('CertificateExpiring'), () => Number(this.#expiring() !== undefined));
    this.check();
  }

  /** Logs the same line at most once a day. */
  check(): void {
    const { clock, logger } = this.#platform;
    const certificate = this.#expiring();
    if (certificate === undefined) return;
    const hasExpired = certificate.untilMs < clock.now();
    const date = new Date(certificate.untilMs).toISOString();
    const message = `the certificate of ${certificate.subject} ${hasExpired ? 'expired' : 'expires'} on ${date}. Renew it`;
    if (this.#logged?.message === message && clock.monotonic() - this.#logged.atMs < DAY_MS) return;
    this.#logged = { message, atMs: clock.monotonic() };
    logger[hasExpired ? 'error' : 'warn'](message, { listener: this.#listener });
  }

  close(): void {
    for (const name of ['CertificateSecondsLeft', 'CertificateExpiring']) this.#platform.metrics.remove(this.#metric(name));
  }

  #expiring(): Validity | undefined {
    const nowMs = this.#platform.clock.now();
    const byEnd = this.#chain().toSorted((left, right) => left.untilMs - right.untilMs);
    return byEnd.find(({ fromMs, untilMs }) => untilMs - nowMs <= Math.min(WARNING_MS, (untilMs - fromMs) * WARNING_SHARE));
  }

  #metric(name: string): string {
    return `kafka.server:type=NodeSecurity,name=${name},listener=${this.#listener}`;
  }
}
