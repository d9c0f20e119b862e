# shellcheck shell=bash
# What the parts of tools/package-check.sh share.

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

# commands PAGE HEADING: prints the shell blocks under a heading of the manual.
commands() {
  awk -v heading="$2" '
    /^```/ { inside = !inside; is_shell = $0 == "```sh"; next }
    !inside && /^#+ / { sub(/^#+ /, ""); wanted = $0 == heading }
    inside && is_shell && wanted { print; found = 1 }
    END { if (!found) print "echo no commands under this heading; false" }' "/check/docs/$1"
}

# follow PAGE HEADING: runs them word for word.
follow() {
  quietly bash -euo pipefail -c "$(commands "$1" "$2")"
  echo "ok  followed $1: $2"
}

# examples PAGE HEADING: prints the commands in the tables under a heading, one on each line.
examples() {
  sed -n "/^## $2\$/,/^## /{/^|/p}" "/check/docs/$1" | grep -o "\`[^\`]*fastlog [^\`]*\`" | tr -d '`' | sed 's/\\|/|/g'
}
