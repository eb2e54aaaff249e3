/** Connectors for MySQL and MariaDB. */
export { debeziumMariadbSource, debeziumMysqlSource, mysqlCdcSource } from './cdc-source.js';
export { mysqlSink, mysqlSource } from './dialect.js';
