#!/bin/sh
# Runs the Millrace tool with the name of a Kafka tool. The kafka-*.sh scripts in this directory call it.
here=$(cd "$(dirname "$0")" && pwd -P)

tool=$1
shift
case $tool in
  server-start | server-stop) program=millrace-broker ;;
  connect) program=millrace-connect ;;
  *) program=millrace ;;
esac
launcher=$here/../apps/$program/dist/$program.js

# Prints a setting of the broker with the process ID $1 and the arguments $2: its last --override, or else the value in its file.
setting_of() {
  value=$(printf '%s\n' "$2" | sed -n "s/.*--override[ =]$3=\([^ ]*\).*/\1/p")
  if [ -z "$value" ]; then
    file=${2%% --*}
    case $file in /*) ;; *) [ -d "/proc/$1/cwd" ] && file=/proc/$1/cwd/$file ;; esac
    value=$(tr -d '\000\r' <"$file" | LC_ALL=C sed -n "s/^[^#!a-z]*$3[[:blank:]]*[=: ]//p" | tail -n 1 | tr -d ' \t')
  fi
  printf '%s' "$value"
}

# Stops only brokers that kafka-server-start.sh of this directory has started: no other command line has this path of the launcher.
if [ "$tool" = server-stop ]; then
  node_id= role=
  for argument; do
    case $argument in
      --node-id=?*) node_id=${argument#*=} ;;
      --process-role=?*) role=${argument#*=} ;;
      *)
        echo "USAGE: kafka-server-stop.sh [--node-id=id | --process-role=broker|controller]" >&2
        exit 1
        ;;
    esac
  done
  pids=$(ps -A -ww -o pid= -o args= | while read -r pid command; do
    case $command in "node $launcher "*) arguments=${command#"node $launcher "} ;; *) continue ;; esac
    if [ -n "$node_id" ]; then
      [ "$(setting_of "$pid" "$arguments" 'node\.id')" = "$node_id" ] || continue
    elif [ -n "$role" ]; then
      [ "$(setting_of "$pid" "$arguments" 'process\.roles')" = "$role" ] || continue
    fi
    echo "$pid"
  done)
  if [ -z "$pids" ]; then
    echo "No kafka server to stop"
    exit 1
  fi
  # shellcheck disable=SC2086
  kill -s "${SIGNAL:-TERM}" $pids
  exit
fi

if [ ! -f "$launcher" ]; then
  node "$here/../scripts/run.cjs" build-program "$program" >&2 </dev/null || exit 1
fi
if [ "$tool" = server-start ]; then
  if [ $# -lt 1 ]; then
    echo "USAGE: kafka-server-start.sh [-daemon] server.properties [--override property=value]*" >&2
    exit 1
  fi
  if [ "$1" = -daemon ]; then
    shift
    nohup node "$launcher" "$@" >"${LOG_DIR:-.}/server.out" 2>&1 </dev/null &
    exit 0
  fi
  exec node "$launcher" "$@"
fi
if [ "$tool" = connect ]; then
  if [ "$1" = -daemon ]; then
    shift
    nohup node "$launcher" "$@" >"${LOG_DIR:-.}/connect.out" 2>&1 </dev/null &
    exit 0
  fi
  exec node "$launcher" "$@"
fi
exec node "$launcher" "kafka-$tool.sh" "$@"
