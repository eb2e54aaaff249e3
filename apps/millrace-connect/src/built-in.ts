/** The plugins that the executable has besides those of Kafka. */
import type { Connector, ConverterPlugin } from '@millrace/connect';
import { datagenSource } from '@millrace/connect-datagen';
import { elasticsearchSink, openSearchSink } from '@millrace/connect-elasticsearch';
import { httpSink, httpSource, webhookSource } from '@millrace/connect-http';
import { mirrorCheckpoint, mirrorHeartbeat, mirrorSource } from '@millrace/connect-mirror';
import { mongoSink, mongoSource } from '@millrace/connect-mongodb';
import { debeziumMariadbSource, debeziumMysqlSource, mysqlCdcSource, mysqlSink, mysqlSource } from '@millrace/connect-mysql';
import { mysqlDialect } from '@millrace/connect-mysql/internal';
import { debeziumPostgresSource, postgresCdcSource, postgresSink, postgresSource } from '@millrace/connect-postgres';
import { postgresDialect } from '@millrace/connect-postgres/internal';
import { redisSink, redisStreamSource } from '@millrace/connect-redis';
import { s3Sink } from '@millrace/connect-s3';
import { avroConverter, jsonSchemaConverter, protobufConverter } from '@millrace/connect-schema-registry';
import { defineDebeziumJdbcSink, defineJdbcSink, defineJdbcSource } from '@millrace/connect-sql';
import { sqliteSink, sqliteSource } from '@millrace/connect-sqlite';
import { sqliteDialect } from '@millrace/connect-sqlite/internal';

const dialects = [postgresDialect, mysqlDialect, sqliteDialect];

export const builtInConnectors: readonly Connector[] = [
  datagenSource,
  webhookSource,
  elasticsearchSink,
  openSearchSink,
  httpSink,
  httpSource,
  postgresCdcSource,
  debeziumPostgresSource,
  postgresSink,
  postgresSource,
  mysqlCdcSource,
  debeziumMysqlSource,
  debeziumMariadbSource,
  mysqlSink,
  mysqlSource,
  sqliteSink,
  sqliteSource,
  defineJdbcSink(dialects),
  defineJdbcSource(dialects),
  defineDebeziumJdbcSink(dialects),
  mongoSink,
  mongoSource,
  redisSink,
  redisStreamSource,
  s3Sink,
  mirrorSource,
  mirrorCheckpoint,
  mirrorHeartbeat,
];

export const builtInConverters: readonly ConverterPlugin[] = [avroConverter, jsonSchemaConverter, protobufConverter];
