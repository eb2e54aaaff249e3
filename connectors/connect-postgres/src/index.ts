/** Connectors for PostgreSQL. */
export { debeziumPostgresSource, postgresCdcSource } from './cdc-source.js';
export { postgresSink, postgresSource } from './dialect.js';
