"""Runs one part of tools/release/deploy-check.sh, which has made the namespaces for it."""
import os
import sys

import changes
import chart
import compose
import faults
import machines
import names

PARTS = {
    "compose": compose.check,
    "names": names.check,
    "single": chart.check_single,
    "cluster": chart.check_cluster,
    "secured": chart.check_secured,
    "probes": faults.check_probes,
    "liveness": faults.check_liveness,
    "outage": faults.check_outage,
    "shrink": changes.check_shrink,
    "volumes": changes.check_volumes,
    "journal": changes.check_journal,
    "tls": changes.check_tls,
    "uninstall": changes.check_uninstall,
    "namespace": changes.check_namespace,
    "upgrade": changes.check_upgrade,
}

part = sys.argv[1]
if os.getpid() != 1:
    sys.exit("run tools/release/deploy-check.sh: this would change the network and the mounts of your machine")
if not set(part.split(",")) <= set(PARTS):
    sys.exit(f"unknown part {part}: expected one of {', '.join(PARTS)}")

machines.prepare(part)
try:
    for name in part.split(","):
        PARTS[name]()
except BaseException:
    print(f"FAILED: the logs are in {machines.LOGS / part}", file=sys.stderr)
    raise
