import { unclassifiedOptions } from '@millrace/connect/internal';
import { expect, test } from 'vitest';
import { avroConverter, jsonSchemaConverter, protobufConverter } from '../src/index.js';

const common = `schema.registry.url schema.registry.url.randomize request.header.a max.schemas.per.subject normalize.schemas auto.register.schemas
  propagate.schema.tags use.schema.id use.schema.guid id.compatibility.strict use.latest.version use.latest.with.metadata latest.compatibility.strict
  latest.cache.size latest.cache.ttl.sec schema.format execution.environment rule.executors rule.actions rule.service.loader.enable rule.metrics.enable
  validation.rules.execution validation.rules.executor.class validation.rules.fail.fast context.name.strategy key.subject.name.strategy
  value.subject.name.strategy key.schema.id.serializer key.schema.id.deserializer value.schema.id.serializer value.schema.id.deserializer schema.reflection
  basic.auth.credentials.source basic.auth.user.info schema.registry.basic.auth.user.info http.connect.timeout.ms http.read.timeout.ms max.retries
  retries.wait.ms retries.max.wait.ms bearer.auth.credentials.source bearer.auth.token bearer.auth.issuer.endpoint.url bearer.auth.client.secret
  bearer.auth.logical.cluster bearer.auth.identity.pool.id proxy.host proxy.port missing.cache.size missing.id.cache.ttl.sec use.apache.http.client
  schema.registry.ssl.truststore.location schema.registry.ssl.keystore.location generalized.sum.type.support ignore.default.for.nullables schemas.cache.config`;

test.each([
  [
    'Avro',
    avroConverter,
    `enhanced.avro.schema.support scrub.invalid.names connect.meta.data allow.optional.map.keys flatten.singleton.unions discard.type.doc.default
    specific.avro.reader specific.avro.key.type avro.reflection.allow.null avro.use.logical.type.converters avro.fail.on.trailing.data avro.remove.java.properties`,
  ],
  [
    'JSON Schema',
    jsonSchemaConverter,
    `object.additional.properties use.optional.for.nonrequired ignore.modern.dialects decimal.format flatten.singleton.unions
    preserve.additional.properties json.fail.unknown.properties json.fail.invalid.schema json.validate.before.domain.rules json.key.type json.value.type
    type.property json.type.allowed.packages json.write.dates.iso8601 json.schema.spec.version json.schema.scan.packages json.envelope.detection
    json.oneof.for.nullables json.default.property.inclusion json.indent.output`,
  ],
  [
    'Protobuf',
    protobufConverter,
    `enhanced.protobuf.schema.support scrub.invalid.names int.for.enums optional.for.nullables optional.for.proto2 wrapper.for.nullables
    wrapper.for.raw.primitives generate.struct.for.nulls generate.index.for.unions flatten.unions specific.protobuf.value.type derive.type
    reference.lookup.only skip.known.types reference.subject.name.strategy`,
  ],
])("each option of Confluent's %s converter works, is refused or is listed", (_name, plugin, own) => {
  expect(unclassifiedOptions(plugin, `${common} ${own}`.split(/\s+/))).toEqual([]);
});
