#!/usr/bin/env bash
# Not sh: Debian's drops variables with a hyphen in their name, such as those of SCRAM-SHA-256.
for mounted in /mnt/shared/config/server.properties /bitnami/kafka/config/server.properties; do
  if [ -f "$mounted" ]; then
    set -- "$mounted" "$@"
    break
  fi
done
exec millrace-broker --format-if-new "--image-defaults=${MILLRACE_PROPERTIES:-/etc/millrace/server.properties}" "$@"
