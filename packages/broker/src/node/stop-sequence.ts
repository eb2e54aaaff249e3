/** The order in which a node stops. Each part adds its step when it is created, so a failed start stops exactly what exists. */
const order = [
  'slowness',
  'heapWatch',
  'logins',
  'raisedMinIsr',
  'security',
  'balancer',
  'controllerRegistration',
  // The broker hands over its leaderships while it still serves requests.
  'brokerLifecycle',
  'remoteLogs',
  'brokerProcesses',
  'listeners',
  'broker',
  'controller',
  'controllerChannel',
  'heartbeatConnections',
  // If the metadata log cannot be closed, its directory must not get a clean-shutdown marker.
  'quorum',
  'logs',
  'fileQueues',
  'metrics',
  'logging',
] as const;

type StepName = (typeof order)[number];

/** What earlier steps leave for later ones. */
interface Stop {
  readonly isOrderly: boolean;
  /** Without a registration of this process, the clean-shutdown marker has the broker epoch of the previous one. */
  registration?: { readonly epoch: number };
  isMetadataLogClosed?: boolean;
}

type Step = (stop: Stop) => void | Promise<void>;

export class StopSequence {
  readonly #steps = new Map<StepName, Step>();
  #hasBegun = false;

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  set(name: StepName, step: Step): void {
    this.#steps.set(name, step);
  }

  /** @param isOrderly false after a failed start, and for a node that the others consider dead */
  async run(isOrderly: boolean): Promise<void> {
    this.#hasBegun = true;
    const stop: Stop = { isOrderly };
    for (const name of order) {
      const running = this.#steps.get(name)?.(stop);
      if (running !== undefined) await running;
    }
  }
}
