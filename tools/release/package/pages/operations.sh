# shellcheck shell=bash
# operations.md, monitoring.md and configuration.md. What needs the service is in deb.sh.

printf '%s\n' log.dirs=/disk1,/disk2 num.partitons=3 >server.properties
start .
expect "a mistyped key is named" "*did you mean num.partitions?*" cat server.log
quietly fastlog topic create big old
seq 1000 | quietly fastlog produce big
quietly fastlog consume big --group readers --count 400

follow operations.md "Log directories"
eventually test -d /disk2/big-0
follow operations.md "Full disks"
follow monitoring.md "Client metrics"
follow operations.md "Consumer groups"
expect "the group was reset" '*"currentOffset": 0,*' fastlog group describe readers --output json
follow configuration.md "Share groups"
follow configuration.md "Dynamic configuration"

stop .
cp -a /disk2 /data/fastlog
sed -i s,/disk2,/data/fastlog, server.properties
start .
expect "a directory that was copied to another disk is served" "$(seq 1000)" fastlog consume big
