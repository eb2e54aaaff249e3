#!/usr/bin/env node
import { launch } from './launch.js';

await launch('millrace-schema-registry', '@millrace/schema-registry-cli');
