#!/usr/bin/env bash
# Holds C# files to .editorconfig with `dotnet format`. Its warnings count in every file. Its suggestions (braces, var,
# a blank line after a block), 120 columns and a namespace that follows the folder count in new files only.
#
#   ./tools/lint.sh [PROJECT...]            names what breaks a rule; exit code 1 when something does
#   ./tools/lint.sh --mend [PROJECT...]     mends what the formatter can, then names the rest
#   ./tools/lint.sh --afresh [PROJECT...]   also reads the files that were clean before and have not changed
#
# PROJECT is a folder such as src/FastLog.Storage; the default is everything. It must have been built in Release.
set -uo pipefail
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 LC_ALL=C.UTF-8
# The formatter is done before profiling and recompiling most of its own code would pay.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x1000 DOTNET_GCgen0size=0x10000000
# The formatter compiles too, and finds the source generator only where the build put it.
export Configuration=Release
# The null checks take a quarter of that time, and no rule of style needs them.
export Features=run-nullable-analysis=never

# A file is new if it was added after this commit. An old file that is moved stays old.
readonly rules_since=bf78679ad71efdcccc1ba885ba109364e21f0264
# A folder keeps the namespaces that it had in this commit.
readonly namespaces_since=1d5f4f56e47cae87105d55d83fd4ef095dc08541
# The code style rules that .editorconfig sets. Unnamed, all that the SDK suggests would run too.
readonly rules=(IDE0007 IDE0011 IDE0040 IDE0065 IDE0161 IDE1006 IDE2003)
# A line for each file that was clean. Only the rule for var looks beyond a file, at the types that others return.
readonly clean_list=artifacts/lint-clean.txt
# The formatter compares each file with each name, so many files are better named by their folders.
readonly named_files_max=200

mode=check
[[ ${1:-} =~ ^--(mend|afresh)$ ]] && mode=${1#--} && shift
mapfile -t folders < <(realpath --relative-to=. "${@:-.}")
workspace=FastLog.sln
only=()
mkdir -p artifacts
touch "$clean_list"
filter=$(mktemp artifacts/lint-XXXXXX.slnf)
trap 'rm "$filter"' EXIT

# The formatter loads one workspace, so a solution filter names the projects in these folders.
load_only() {
  local folder projects
  workspace=$filter
  projects=$(for folder in "$@"; do printf '"%s",' "$folder"/*.csproj; done)
  echo "{ \"solution\": { \"path\": \"../FastLog.sln\", \"projects\": [${projects%,}] } }" >"$workspace"
}

# A line for each file: the hash of the rules, whether the file is new, the hash of its content, and its path.
fingerprints() {
  local setup folder
  setup=$({
    dotnet --version
    cat tools/lint.sh FastLog.sln
    find_files . .editorconfig '*.props' '*.targets' | xargs -d '\n' cat
  } | sha256sum)
  for folder in "${folders[@]}"; do find_files "$folder" '*.cs'; done | xargs -rd '\n' sha256sum |
    awk -v setup="${setup:0:16}" '
      FILENAME == ARGV[1] { new[$0]; next }
      { path = substr($0, 67); print setup, (path in new ? "new" : "old"), $1, path }' <(printf '%s\n' "${new[@]}") -
}

# find_files FOLDER PATTERN...
find_files() {
  local pattern
  for pattern in "${@:2}"; do
    find "$1" \( -path ./artifacts -o -name .git -o -name node_modules \) -prune -o -name "$pattern" -print
  done | sed 's|^\./||' | sort
}

# Narrows the formatter to these files and their projects. Any project may link a file that lies in none.
narrow_to() {
  local owners folder
  only=(--include "$@")
  mapfile -t owners < <(printf '%s\n' "$@" | cut -d / -f 1-2 | sort -u)
  for folder in "${owners[@]}"; do
    grep -q "\"${folder/\//.}[\\/][^\\/]*\.csproj\"" FastLog.sln || return 0
  done
  load_only "${owners[@]}"
}

# Follows the old files through each commit, then through what is not committed yet. Git sees a move once it is staged.
old_files() {
  {
    git ls-tree -r --name-only "$rules_since" | sed 's/^/old\t/'
    git log --reverse --topo-order --format= --name-status -M30% --diff-filter=RD "$rules_since..HEAD" -- '*.cs'
    git diff --name-status -M30% --diff-filter=RD HEAD -- '*.cs'
  } | awk -F '\t' '
    $1 == "old" { old[$2]; next }
    $2 in old { delete old[$2]; if ($3 != "") old[$3] }
    END { for (path in old) print path }'
}

new_files() {
  if git merge-base --is-ancestor "$rules_since" HEAD 2>/dev/null; then
    git ls-files --cached --others --exclude-standard -- "${folders[@]/%//*.cs}" | grep -vxFf <(old_files) |
      while read -r path; do [ -e "$path" ] && echo "$path"; done
  else
    echo "The rules for new files are not checked: this checkout lacks the git history that tells which are new." >&2
  fi
}

# Apart, because a plain `dotnet format` runs each style rule twice: as its own, and as an analyzer of the project.
whitespace() { dotnet format whitespace . --folder --exclude artifacts '**/node_modules/' "${only[@]}" "$@" </dev/null; }
style() { dotnet format style "$workspace" --no-restore --diagnostics "${rules[@]}" "$@" </dev/null; }

# Exit code 2 means findings, which suggestions in old files always are.
formatter_findings() {
  local output code
  output=$("$@" --verify-no-changes 2>&1)
  code=$?
  # Beside the tests, the formatter now and then fails to load a project. A lasting cause shows again, and counts.
  if grep -q 'loading the workspace' <<<"$output"; then
    output=$("$@" --verify-no-changes 2>&1)
    code=$?
  fi
  if [ "$code" -ne 0 ] && ! { [ "$code" -eq 2 ] && grep -q '\.cs([0-9,]*): ' <<<"$output"; }; then
    printf '%s\ndotnet format failed with exit code %d\n' "$output" "$code"
    return
  fi
  awk -F '(' -v real="$(pwd -P)/" -v given="$PWD/" '
    function shorten(top) { if (index($0, top) == 1) $0 = substr($0, length(top) + 1) }
    FILENAME == ARGV[1] { new[$0]; next }
    { shorten(real); shorten(given) }
    NF && (!/\): info / || $1 in new)' <(printf '%s\n' "${new[@]}") - <<<"$output" | sed 's/ \[[^]]*\]$//'
}

# .editorconfig states the limit, but only editors read it.
long_lines() { grep -HnE '^.{121}' "${new[@]}" | awk -F : '{ print $1 "(" $2 "): more than 120 columns" }'; }

# Some folders share the namespace of one above, and their new files do too. The SDK's rule cannot allow that.
stray_namespaces() {
  local path namespace below
  grep -Hm1 '^namespace .*;' "${new[@]}" | while IFS=: read -r path namespace; do
    below=${path#*/*/}
    [[ $path == docs/* || $path != */*/*/* ]] && continue
    below=${below%/*}
    [[ $namespace == *".${below//\//.};" ]] && continue
    git grep -qFe "$namespace" "$namespaces_since" -- ":(glob)${path%/*}/*.cs" ||
      echo "$path: the namespace does not end in .${below//\//.}, as the folder says"
  done
}

if [ "${folders[*]}" != . ]; then
  for folder in "${folders[@]}"; do
    compgen -G "$folder/*.csproj" >/dev/null || { echo "$folder is not the folder of a project."; exit 1; }
  done
  load_only "${folders[@]}"
  only=(--include "${folders[@]/%//}")
fi

mapfile -t new < <(new_files)
if [ "$mode" = mend ]; then
  style "${only[@]}"
  [ "${#new[@]}" -eq 0 ] || style --severity info --include "${new[@]}"
  whitespace
fi

[ "$mode" != afresh ] || : >"$clean_list"
# Taken first, so that a file that is edited meanwhile does not count as clean.
present=$(fingerprints) || { echo "The files could not be read."; exit 1; }
mapfile -t unchecked < <(grep -vxFf "$clean_list" <<<"$present")
[ "${#unchecked[@]}" -gt "$named_files_max" ] || narrow_to "${unchecked[@]#* * * }"

findings=$(
  if [ "${#unchecked[@]}" -gt 0 ]; then
    formatter_findings whitespace
    formatter_findings style --severity info "${only[@]}"
  fi
  [ "${#new[@]}" -eq 0 ] || { long_lines; stray_namespaces; }
)
[ -z "$findings" ] ||
  { printf '%s\nEach finding counts, "info" too; tools/lint.sh --mend fixes most.\n' "$findings"; exit 1; }
[ "${#unchecked[@]}" -eq 0 ] || printf '%s\n' "${unchecked[@]}" >>"$clean_list"
[ "${folders[*]}" != . ] || echo "$present" >"$clean_list"
echo "no findings; the formatter read ${#unchecked[@]} of $(wc -l <<<"$present") files;" \
  "${#new[@]} files keep the stricter rules for new files"
