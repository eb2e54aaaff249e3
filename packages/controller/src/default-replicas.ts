/** The replication factor of a topic whose creator names none, and the voters that a new topic must wait for. */
import { type FeatureRange, machineIdOf, type MetadataImage } from '@millrace/metadata';
import { type ControllerState, takesReplicas } from './controller-state.js';

export const DEFAULT_REPLICAS = 3;
/** Kafka's default for `initial.broker.registration.timeout.ms`. A node whose broker has not registered by then exits. */
export const BROKER_REGISTRATION_MS = 60_000;

/** A controller registers this feature, because Kafka's protocol has no field for `process.roles`. Level 0 is never finalized. */
export function rolesFeature(isBroker: boolean): FeatureRange {
  return { name: `millrace.roles.${isBroker ? 'combined' : 'controller'}`, minSupportedVersion: 0, maxSupportedVersion: 0 };
}

/**
 * One replica for each machine, up to three. Fenced brokers count, because a topic keeps its factor after they return.
 * @param expected the machines that will register
 */
export function automaticReplicationFactor(image: MetadataImage, expected: readonly number[] = []): number {
  const machines = new Set([...[...image.brokers.values()].filter(takesReplicas).map(machineIdOf), ...expected]);
  return Math.max(1, Math.min(DEFAULT_REPLICAS, machines.size));
}

/**
 * Returns the factor of a new topic, and the voters that must register as brokers before the topic can get it.
 * @param requested -1 for the default
 */
export function replicasOfNewTopic(
  state: ControllerState,
  requested: number,
  now: number,
): { replicationFactor: number; awaited: readonly number[] } {
  const { image, options } = state;
  const expected = unregisteredBrokers(state, now);
  const given = requested === -1 ? options.defaultReplicationFactor : requested;
  const replicationFactor = given ?? automaticReplicationFactor(image, expected);
  const available = given === null ? automaticReplicationFactor(image) : [...image.brokers.values()].filter(takesReplicas).length;
  const isWaiting = replicationFactor > available && replicationFactor <= available + expected.length;
  return { replicationFactor, awaited: isWaiting ? expected : [] };
}

/** The voters that are brokers too, and have not registered as brokers. */
function unregisteredBrokers({ image, options, sessions }: ControllerState, now: number): number[] {
  const machines = new Set([...image.brokers.values()].map(machineIdOf));
  const declares = (id: number, isBroker: boolean): boolean =>
    image.controllers.get(id)?.features.some(({ name }) => name === rolesFeature(isBroker).name) === true;
  const hasCombinedNodes = options.controllerIds.some((id) => machines.has(id) || declares(id, true));
  return options.controllerIds.filter((id) => {
    if (machines.has(id) || declares(id, false)) return false;
    if (declares(id, true)) return true;
    // The roles of a voter that has never started are unknown, so it is expected to be like the others. Apache Kafka's controllers
    // declare no roles, so they count only for as long as their broker could still register.
    return hasCombinedNodes && (!image.controllers.has(id) || now < (sessions.brokerDeadlines.get(id) ?? 0));
  });
}
