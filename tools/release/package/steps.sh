# shellcheck shell=bash
# What the parts of tools/release/package-check.sh share.

fail() { echo "FAILED: $*" >&2; exit 1; }

# quietly COMMAND...: shows the output only when the command fails.
quietly() {
  local output
  output=$("$@" 2>&1) || fail "$*"$'\n'"$output"
}

# expect WHAT PATTERN COMMAND...: the command's output must match the pattern, whatever its exit code.
expect() {
  local what=$1 pattern=$2 output
  shift 2
  output=$("$@" 2>&1) || true
  # shellcheck disable=SC2053 # a pattern
  [[ $output == $pattern ]] || fail "$what: expected '$pattern' from '$*', got:"$'\n'"$output"
  echo "ok  $what"
}

# eventually COMMAND...: repeats the command until it succeeds, for a minute at most.
eventually() {
  local deadline=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out: $*"
    sleep 0.2
  done
}

# blocks LANGUAGE PAGE HEADING [N]: prints the code blocks of a language under a heading of the manual, or the Nth.
blocks() {
  awk -v language="$1" -v heading="$3" -v only="${4:-}" '
    /^```/ { inside = !inside; is_shown = wanted && $0 == "```" language && (++count == only || !only); next }
    !inside && /^#+ / { sub(/^#+ /, ""); wanted = $0 == heading }
    is_shown { print; found = 1 }
    END { if (!found) { print "echo no such block under this heading; false"; exit 1 } }' "/check/docs/$2"
}

# commands PAGE HEADING [N]: prints the shell blocks.
commands() { blocks sh "$@"; }

# follow PAGE HEADING [N]: runs them word for word. FILL is a sed script for what the reader has to fill in.
follow() {
  quietly bash -euo pipefail -c "$(commands "$@" | sed "${FILL:-}")"
  echo "ok  followed $1: $2"
}

# examples PAGE HEADING: prints the commands in the tables and bash blocks under a heading, one on each line.
examples() {
  sed -n "/^## $2\$/,/^## /p" "/check/docs/$1" | awk -F '`' '
    /^```/ { inside = $0 == "```bash"; next }
    inside { sub(/ +# .*/, ""); print }
    /^\|/ { gsub(/\\\|/, "|"); for (i = 2; i < NF; i += 2) if ($i ~ /fastlog /) print $i }'
}
