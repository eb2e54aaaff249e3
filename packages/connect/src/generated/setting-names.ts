// Generated from the tables of settings by `npm run generate`. Do not edit.

export interface WorkerNames {
  boolean:
    | 'internal.topics.automatic.creation.enable'
    | 'topic.creation.enable'
    | 'topic.tracking.allow.reset'
    | 'topic.tracking.enable';
  number:
    | 'config.storage.replication.factor'
    | 'heartbeat.interval.ms'
    | 'inter.worker.key.size'
    | 'inter.worker.key.ttl.ms'
    | 'offset.flush.interval.ms'
    | 'offset.storage.partitions'
    | 'offset.storage.replication.factor'
    | 'rebalance.timeout.ms'
    | 'rest.advertised.port'
    | 'scheduled.rebalance.max.delay.ms'
    | 'session.timeout.ms'
    | 'status.storage.partitions'
    | 'status.storage.replication.factor'
    | 'task.shutdown.graceful.timeout.ms';
  string:
    | 'config.storage.topic'
    | 'connect.protocol'
    | 'connector.client.config.override.policy'
    | 'exactly.once.source.support'
    | 'group.id'
    | 'header.converter'
    | 'inter.worker.key.generation.algorithm'
    | 'inter.worker.signature.algorithm'
    | 'key.converter'
    | 'offset.storage.file.filename'
    | 'offset.storage.topic'
    | 'response.http.headers.config'
    | 'rest.advertised.host.name'
    | 'rest.advertised.listener'
    | 'rest.basic.auth.file'
    | 'security.protocol'
    | 'status.storage.topic'
    | 'value.converter';
  list:
    | 'access.control.allow.methods'
    | 'access.control.allow.origin'
    | 'admin.listeners'
    | 'bootstrap.servers'
    | 'config.providers'
    | 'connector.client.config.override.allowlist'
    | 'connectors.disabled'
    | 'inter.worker.verification.algorithms'
    | 'listeners'
    | 'org.apache.kafka.sasl.oauthbearer.allowed.files'
    | 'org.apache.kafka.sasl.oauthbearer.allowed.urls'
    | 'plugin.path'
    | 'rest.extension.classes';
}
