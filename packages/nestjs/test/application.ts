/** Starts NestJS applications on the Millrace transport. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Module, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { MillraceModule, MillraceServer, type MillraceModuleOptions } from '../src/index.js';

const coreFile = createRequire(import.meta.url).resolve('@nestjs/core');
/** The major version. nestjs-12.long.test.ts runs copies of these files next to NestJS 12. */
export const nestVersion = Number.parseInt(JSON.parse(readFileSync(coreFile.replace(/index\.js$/, 'package.json'), 'utf8')).version, 10);

/** The warnings and errors that NestJS's logger has got. */
export const logged: string[] = [];
const keep = (message: unknown) => {
  logged.push(String(message));
};
const logger = { log() {}, warn: keep, error: keep };
export const settings = { logger, abortOnError: false };

export function rootModule(broker, groupId: string, metadata: ModuleMetadata, options: Partial<MillraceModuleOptions> = {}) {
  const millrace = MillraceModule.forRoot({
    client: { bootstrapServers: broker.bootstrapServers },
    consumer: { groupId, autoOffsetReset: 'earliest', autoCommitIntervalMs: 20, heartbeatIntervalMs: 100 },
    ...options,
  });
  @Module({ ...metadata, imports: [...(metadata.imports ?? []), millrace] })
  class Root {}
  return Root;
}

export function microservice(root) {
  return NestFactory.createMicroservice(root, { ...settings, inject: [MillraceServer], useFactory: (strategy) => ({ strategy }) });
}

export async function hybrid(root) {
  const app = await NestFactory.create(root, settings);
  app.connectMicroservice({ strategy: app.get(MillraceServer) });
  return app;
}

/** What a dead letter says about its failure. */
export function failureOf({ headers }) {
  const text = (name: string) => Buffer.from(headers.find(({ key }) => key === `__consumer.errors.${name}`).value).toString();
  return { topic: text('topic'), exception: text('exception'), message: text('message'), attempts: Number(text('attempts')) };
}
