#!/usr/bin/env node
import { launch } from './launch.js';

await launch('create-millrace-connector', 'create-millrace-connector');
