#!/usr/bin/env bash
# The same as ./runbench.sh --growth, under the name that earlier releases documented.
exec "$(dirname "$(realpath "$0")")/../../runbench.sh" --growth "$@"
