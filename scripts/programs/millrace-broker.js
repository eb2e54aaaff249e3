#!/usr/bin/env node
import { launch } from './launch.js';

await launch('millrace-broker', '@millrace/broker-cli');
