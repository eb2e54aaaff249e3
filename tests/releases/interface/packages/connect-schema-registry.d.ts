import { ConverterPlugin } from '@millrace/connect';
declare const avroConverter: ConverterPlugin;
declare const jsonSchemaConverter: ConverterPlugin;
declare const protobufConverter: ConverterPlugin;
export { avroConverter };
export { jsonSchemaConverter };
export { protobufConverter };
