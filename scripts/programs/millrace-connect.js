#!/usr/bin/env node
import { launch } from './launch.js';

await launch('millrace-connect', '@millrace/connect-cli');
