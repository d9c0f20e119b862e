#!/usr/bin/env bash
# Packs FastLog.Client, and runs docs/examples/Worker from those packages against a broker, as a native program. The
# build may have no warning. Takes some minutes, so it is not part of tools/test.sh. Needs gcc or clang, and a Release
# build of src/FastLog.Server.
#
#   client-check.sh [pack] [aot]     both by default; packages go to artifacts/client-check/feed
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
readonly out=$PWD/artifacts/client-check steps=" ${*:-pack aot} "
readonly projects=(Platform Records Protocol Network Security Client Client.Hosting)

pack() {
  local options=(-c Release -v q -p:_IsPacking=true -p:ArtifactsPath="$out/build" -p:Version="0.0.0-check.$(date +%s)")
  rm -rf "$out/feed"
  dotnet build src/FastLog.Client.Hosting "${options[@]}" -clp:NoSummary
  for project in "${projects[@]}"; do
    dotnet pack "src/FastLog.$project" "${options[@]}" --no-build -o "$out/feed"
  done
}

# run_worker FRAMEWORK PROPERTY
run_worker() {
  local folder=$scratch/$1 version package
  mkdir "$folder"
  cp docs/examples/Worker/{Program.cs,appsettings.json} "$folder"
  {
    echo "<Project Sdk=\"Microsoft.NET.Sdk.Worker\"><PropertyGroup><TargetFramework>$1</TargetFramework><$2>true</$2>"
    echo "<ImplicitUsings>enable</ImplicitUsings><InvariantGlobalization>true</InvariantGlobalization>"
    echo "<TreatWarningsAsErrors>true</TreatWarningsAsErrors><TrimmerSingleWarn>false</TrimmerSingleWarn>"
    echo "<RestoreAdditionalProjectSources>$out/feed</RestoreAdditionalProjectSources></PropertyGroup><ItemGroup>"
    # Rooted, so that the compiler also looks at what the worker does not call.
    echo '<TrimmerRootAssembly Include="FastLog.Client;FastLog.Client.Hosting" />'
    sed -n 's/^dotnet add package //p' docs/client.md | while read -r package _ version; do
      [ -n "$version" ] || version=$(basename "$out/feed/$package".[0-9]*.nupkg .nupkg | sed "s/^$package\.//")
      echo "<PackageReference Include=\"$package\" Version=\"$version\" />"
    done
    echo "</ItemGroup></Project>"
  } >"$folder/Worker.csproj"
  dotnet publish "$folder" -v q -warnaserror --use-current-runtime -o "$folder/out"
  (cd "$folder/out" && Kafka__bootstrap_servers=$servers Kafka__Consumer__group_id=$1 exec ./Worker) >"$folder/log" &
  worker=$!
  for _ in $(seq 600); do ! grep -q 'process purchases' "$folder/log" && kill -0 "$worker" && sleep 0.1 || break; done
  kill "$worker" && wait "$worker" && grep -q 'process purchases' "$folder/log" && grep Shipping "$folder/log" ||
    { cat "$folder/log"; exit 1; }
  echo "$1 with $2 works: $(du -sh "$folder/out/Worker" | cut -f1) executable"
}

[[ $steps != *" pack "* ]] || pack
[[ $steps == *" aot "* ]] || exit 0
source bench/stand/scratch-broker.sh
run_worker net11.0 PublishAot
