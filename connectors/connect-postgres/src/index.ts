/** Connectors for PostgreSQL. */
export { debeziumPostgresSource, postgresCdcSource } from './cdc-source.js';
export { postgresDialect, postgresSink, postgresSource } from './dialect.js';
