#!/usr/bin/env bash
# Not sh: Debian's drops variables with a hyphen in their name, such as those of SCRAM-SHA-256.

# Process 1 ignores a signal for which it has no handler.
trap 'exit 143' TERM INT HUP

for mounted in /mnt/shared/config/server.properties /bitnami/kafka/config/server.properties; do
  if [ -f "$mounted" ]; then
    set -- "$mounted" "$@"
    break
  fi
done

# A failure must not stop a broker that has data, and the other nodes or the registry may start later. So this keeps trying, and the
# marker fails the health check until then.
apply_file() {
  local options delay=1
  read -ra options <<<"${MILLRACE_APPLY_OPTIONS:-}"
  export MILLRACE_BOOTSTRAP_SERVERS=${MILLRACE_HEALTH:-127.0.0.1:9092}
  while sleep "$delay" && kill -0 $$ 2>/dev/null; do
    if millrace apply --file "$MILLRACE_APPLY" "${options[@]}"; then
      rm -f /dev/shm/millrace-applying
      return
    fi
    delay=$((delay < 30 ? delay * 2 : 60))
    echo "MILLRACE_APPLY=$MILLRACE_APPLY is not applied yet. Trying again in $delay s." >&2
  done
}
if [ -n "${MILLRACE_APPLY:-}" ]; then
  if [ ! -f "$MILLRACE_APPLY" ] || [ ! -r "$MILLRACE_APPLY" ]; then
    echo "MILLRACE_APPLY=$MILLRACE_APPLY: expected a file that user $UID can read" >&2
    exit 1
  fi
  touch /dev/shm/millrace-applying
  # The subshell leaves the job to process 1, because the broker would never collect its exit status.
  (apply_file &)
fi

set -- millrace-broker --format-if-new "--image-defaults=${MILLRACE_PROPERTIES:-/etc/millrace/server.properties}" "$@"
[ $$ = 1 ] || exec "$@"

# Node.js needs some time before the broker has its handlers, so this script stays process 1 and passes the signals on.
"$@" &
broker=$!
trap 'kill -TERM $broker 2>/dev/null' TERM INT HUP
trap 'kill -USR1 $broker 2>/dev/null' USR1
trap 'kill -USR2 $broker 2>/dev/null' USR2
# Each signal interrupts `wait`, so only the last one returns the broker's exit code.
while kill -0 $broker 2>/dev/null; do wait $broker; done
wait $broker
