/** Kafka marks only its own topics. Those of registries, Connect and MirrorMaker are known by their usual names. */
export function isInternalTopic({ topic, isInternal }: { readonly topic: string; readonly isInternal: boolean }): boolean {
  return (
    isInternal ||
    /^_|(?:^|[._-])connect[._-](?:.*[._-])?(?:configs?|offsets?|status|statuses)$|^mm2-.*\.internal$|\.checkpoints\.internal$/.test(topic)
  );
}
