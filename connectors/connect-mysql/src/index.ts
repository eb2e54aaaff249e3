/** Connectors for MySQL and MariaDB. */
export { debeziumMariadbSource, debeziumMysqlSource } from './cdc-source.js';
export { mysqlSink, mysqlSource } from './dialect.js';
