/** The sink for Elasticsearch and OpenSearch. */
export { elasticsearchSink, openSearchSink } from './sink.js';
