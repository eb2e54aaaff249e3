/** The parts of a node with the role of a controller. */
import { fastFailoverFeature, rolesFeature } from '@millrace/controller';
import { ConfigResourceType, supportedFeatures } from '@millrace/metadata';
import type { NodeServices } from '../apis/services.js';
import { configKnowledge } from '../dynamic-config/config-knowledge.js';
import { ActiveController } from '../metadata/active-controller.js';
import { switchBalancer } from './balancer-switch.js';
import type { AdvertisedListener } from './broker-lifecycle.js';
import { ControllerMetrics } from './controller-metrics.js';
import { ControllerRegistration } from './controller-registration.js';
import type { NodeSecurity } from './node-security.js';
import { controllerSettings } from './part-options.js';
import type { SharedParts } from './shared-parts.js';

export interface ControllerParts {
  readonly active: ActiveController;
  /** Call this when the quorum has started. Elections in the log before that do not count in the metrics. */
  join(node: NodeServices, listeners: readonly AdvertisedListener[]): void;
}

export function controllerParts(shared: SharedParts, security: NodeSecurity | null): ControllerParts {
  const { platform, config, clusterId, dynamicConfig, quorum, subscribers, stops } = shared;
  const configs = configKnowledge(() => dynamicConfig.broker);
  const options = { ...controllerSettings(config), clusterId, configs, features: supportedFeatures };
  const active = new ActiveController(platform, quorum, options);
  stops.set('brokerProcesses', () => active.brokerProcesses?.close());
  stops.set('controller', () => active.deactivate());
  subscribers.push({
    leading: (epoch) => void active.activate(epoch),
    resigned: () => active.deactivate(),
    committed: (highWatermark, publishing) => active.committed(highWatermark, publishing),
    publish: ({ image, changes }) => {
      // A broker applies new settings together with those of its logs.
      if (!config.isBroker && changes.configs.some(({ type }) => type === ConfigResourceType.BROKER)) dynamicConfig.update(image);
      return null;
    },
  });
  switchBalancer(shared, active, security);
  return {
    active,
    join(node, listeners) {
      const features = [rolesFeature(config.isBroker), ...(options.hasFastFailover ? [fastFailoverFeature] : [])];
      const registration = new ControllerRegistration(platform, node.controller, config.nodeId, listeners, features, quorum.image);
      stops.set('controllerRegistration', () => registration.stop());
      const metrics = new ControllerMetrics(node, active);
      subscribers.unshift({
        publish: (update) => {
          registration.update(update.image);
          metrics.update(update);
          return null;
        },
      });
    },
  };
}
