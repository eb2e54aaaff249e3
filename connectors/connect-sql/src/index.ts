/** A polling source and a sink for any SQL database that has a dialect. */
export type { Capacity } from './capacity.js';
export type { Cell } from './cells.js';
export { defineDebeziumJdbcSink } from './debezium-sink.js';
export type { Column, Connection, Dialect, Login, Result, Row, ServerSession } from './dialect.js';
export type { ColumnDefinition, Evolution, TypeChange } from './evolution.js';
export type { OpenWrites, RowRange, WriteWatch } from './open-writes.js';
export { defineJdbcSink, defineSqlSink } from './sink.js';
export { defineJdbcSource, defineSqlSource } from './source.js';
