/**
 * Thirty configurations in the style of Debezium's and Confluent's public examples, with the Java class names and options, on real servers.
 * Each delivers the data that the Java connector documents, or is refused with advice.
 */
import { afterAll, describe } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { confluentStyle } from './public-configurations/confluent-style.js';
import { debeziumStyle } from './public-configurations/debezium-style.js';
import { missing, stopServers } from './public-configurations/stack.js';

describe.skipIf(missing !== null)(titled('public configurations', missing), () => {
  afterAll(stopServers);
  describe("in Debezium's style", debeziumStyle);
  describe("in Confluent's style", confluentStyle);
});
