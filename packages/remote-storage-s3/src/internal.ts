/** What the S3 sink shares with tiered storage, so that one package pins the SDK. It may change in any release. */
export { GetObjectCommand, ObjectCannedACL, PutObjectCommand, ServerSideEncryption } from '@aws-sdk/client-s3';
export { NOT_IMPLEMENTED, statusOf, StoreClient } from './client.js';
