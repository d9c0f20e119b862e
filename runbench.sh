#!/usr/bin/env bash
# Measures FastLog on this machine: builds broker and load generator, starts a broker on a fresh directory, runs the
# scenarios, stops it, and adds a line to perf-reports/history.jsonl. With --cluster these are three brokers.
# The report of a whole run replaces the one in perf-reports/suite (or groups, cluster, versus, headline,
# applications); that of any other run lies in artifacts/bench/report.
#
#   ./runbench.sh [--cluster] [--quick] [--scenario NAME] [--peer NAME=HOST:PORT[,pid=N]...] ...
#   ./runbench.sh --headline [--peer ...] [--peer-cluster ...] [--warmup-seconds-max N]
#                                                    records of 100 bytes a second, on one node and on three replicas
#   ./runbench.sh --versus [--quick]
#   ./runbench.sh --versus --peer kafka=HOST:PORT,pid=N --peer-cluster kafka=HOST:PORT,pid=N,pid=N,pid=N
#   ./runbench.sh --versus --peer-nats --peer-redis --peer-rabbitmq
#   ./runbench.sh --stand memory|delays|xfs|ext4 --versus ...    as root, on another file system: bench/stand/enter.sh
#   ./runbench.sh --stand volume:MB_S:IOPS[:LATENCY_MS[:CHANNELS]] --versus ...    as root, with a volume for each node
#   ./runbench.sh --stand volume:MB_S:IOPS:LATENCY_MS --paced ...       latency at fixed shares of that cap
#   ./runbench.sh --stand volume:MB_S:IOPS:LATENCY_MS --applications [--distance-ms N] ...
#                                                    a foreign client on three replicas with TLS, by default 2 ms apart
#   ./runbench.sh --versus --earlier FASTLOG ...     in turns with another build of the executable
#   ./runbench.sh --server FASTLOG ...               that executable, such as a package's, in place of a new build
#   ./runbench.sh --versus --publish NAME ...        warms each side until its code is compiled, runs for 60 s, and
#                                                    keeps a report in perf-reports/versus-NAME; versus.svg shows all
#   ./runbench.sh --tiered [--scenario NAME] ...     tiered storage against MinIO; the report is in artifacts/bench
#   ./runbench.sh --effects [--scenario NAME] ...    the same for more cores, old reads, scrubbing, mirrors, tables, HTTP
#   ./runbench.sh --growth [NAME]...                 the same for ten times the partitions, offsets, ACLs...
#
# These print a table, and have a --help of their own:
#
#   ./runbench.sh --big-log ...    startup, memory and open files with a large log
#   ./runbench.sh --clients        the CPU cost of FastLog.Client and of Confluent.Kafka
#   ./runbench.sh --soak ...       three nodes under a lasting load, while retention deletes
#
# --help says all, --list the scenarios, also after a flag such as --cluster. An option that none of the chosen
# scenarios can honour is refused.
#
# Needs the .NET SDK and Linux.
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

publish() { dotnet publish "$1" -c Release --use-current-runtime -o "artifacts/bench/$2" -v q --nologo </dev/null >&2; }
print_head() { sed -n '2,/^set /s/^# \?//p' "$1"; }

case "${1:-}" in
  --help | -h) print_head runbench.sh ;;
  --big-log | --clients | --soak)
    script=bench/scripts/${1#--}.sh
    case "${2:-}" in
      --help | -h) print_head "$script" && exit ;;
      *) exec "$script" "${@:2}" ;;
    esac
    ;;
esac

# The stand makes the distance between nodes, and the runner only measures it.
distance=() others=()
[[ ${1:-} != --stand || " $* " != *" --applications "* ]] || distance=(--distance-ms 2)
while [ $# -gt 0 ]; do
  if [ "$1" != --distance-ms ]; then
    others+=("$1") && shift
  elif [ ${#distance[@]} -gt 0 ] && [ $# -gt 1 ]; then
    distance=("$1" "$2") && shift 2
  else
    echo "runbench: --distance-ms needs a number, --stand and --applications" >&2 && exit 2
  fi
done
set -- "${others[@]}"

printf '== building\n' >&2
publish bench/FastLog.LoadGen loadgen
case " $* " in
  *" --help "* | *" -h "* | *" --list "* | *" --server "*) ;;
  *) publish src/FastLog.Server server ;;
esac

enter=()
if [ "${1:-}" = --stand ]; then
  enter=(bench/stand/enter.sh "${distance[@]}" "${2:-}")
  case "${2:-} ${3:-}" in
    volume:*" --tiered" | volume:*" --effects" | volume:*" --growth")
      echo "runbench: $3 keeps all nodes on one disk, so it cannot run on volumes" >&2 && exit 2 ;;
    volume:*) set -- "${@:3}" --data-dir artifacts/stand/1 --node-dir artifacts/stand/2 --node-dir artifacts/stand/3 ;;
    *) set -- "${@:3}" --data-dir artifacts/stand ;;
  esac
fi

command=suite
case "${1:-}" in
  --tiered | --effects | --paced | --growth) command=${1#--} && shift ;;
esac

# In this shell's place, so that a signal to it reaches the program that cleans up.
exec "${enter[@]}" artifacts/bench/loadgen/FastLog.LoadGen "$command" "$@"
