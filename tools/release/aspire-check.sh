#!/usr/bin/env bash
# Runs the app host of docs/aspire.md under Aspire's orchestrator, outside the checkout and from packages made here. Its
# worker writes a record with Confluent.Kafka. All listens on loopback, without the dashboard and without telemetry.
#
#   aspire-check.sh               builds first
#   aspire-check.sh --no-build    packs what is built
#
# It is not among the tests, because the orchestrator is a large download.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1
export ASPIRE_CLI_TELEMETRY_OPTOUT=1 ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=1 ASPIRE_VERSION_CHECK_DISABLED=true

version_of() { grep -oP "Include=\"$1\" Version=\"\[\K[^]]+" Directory.Packages.props; }

work=$(mktemp -d)
host=
trap '[ -z "$host" ] || { kill "$host" && wait "$host"; }; rm -rf "$work"' EXIT
version=0.0.0-check.$(date +%s)
machine=$(dotnet nuget locals global-packages --list | sed 's/^global-packages: //')

[ "${1:-}" = --no-build ] || dotnet build src/FastLog.Aspire -c Release -v q
projects=$(grep -oP 'FastLog\.\K\w+(?=\.csproj)' artifacts/obj/FastLog.Aspire/project.assets.json | sort -u |
  sed 's|.*|"src/FastLog.&/FastLog.&.csproj"|' | paste -sd,)
echo "{ \"solution\": { \"path\": \"$PWD/FastLog.sln\", \"projects\": [$projects] } }" >"$work/packed.slnf"
dotnet pack "$work/packed.slnf" --no-build -m:1 -v q -p:PackageVersion="$version" -p:PackageOutputPath="$work/feed" \
  -p:NuspecOutputPath="$work/nuspec/"

mkdir "$work"/{AppHost,Worker,tmp}
cat >"$work/nuget.config" <<END
<configuration>
  <packageSources><add key="fastlog" value="$work/feed" /></packageSources>
  <fallbackPackageFolders><add key="machine" value="$machine" /></fallbackPackageFolders>
  <packageSourceMapping>
    <packageSource key="fastlog"><package pattern="FastLog.*" /></packageSource>
    <packageSource key="nuget.org"><package pattern="*" /></packageSource>
  </packageSourceMapping>
</configuration>
END
# project PACKAGE=VERSION...
project() {
  cat <<END
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <NuGetAudit>false</NuGetAudit>
    <RestorePackagesPath>$work/unpacked</RestorePackagesPath>
  </PropertyGroup>
  <ItemGroup>$(for one; do echo "<PackageReference Include='${one%=*}' Version='${one#*=}' />"; done)</ItemGroup>
</Project>
END
}
# Not every patch of the library comes with an orchestrator of its own.
aspire=$(version_of Aspire.Hosting | sed 's/[0-9]*$/0/')
project FastLog.Aspire="$version" Aspire.Hosting.{AppHost,Dotnet}="$aspire" >"$work/AppHost/AppHost.csproj"
project Confluent.Kafka="$(version_of Confluent.Kafka)" >"$work/Worker/Worker.csproj"
sed -n '/^using FastLog.Aspire/,/Run();$/p' docs/aspire.md |
  sed 's/CreateBuilder(args)/CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true })/' \
    >"$work/AppHost/Program.cs"
cat >"$work/Worker/Program.cs" <<END
using Confluent.Kafka;

var config = new ProducerConfig { BootstrapServers = Environment.GetEnvironmentVariable("ConnectionStrings__kafka") };
using var producer = new ProducerBuilder<Null, string>(config).Build();
var sent = await producer.ProduceAsync(new TopicPartition("orders", 2), new() { Value = "tea" });
File.WriteAllText("$work/sent", \$"{sent.TopicPartitionOffset} on {config.BootstrapServers}");
END

cd "$work/AppHost"
# An app host finds the orchestrator through Aspire's command line.
dotnet tool install Aspire.Cli --version "$aspire" --tool-path "$work/cli"
export PATH=$work/cli:$PATH
dotnet build -m:1 -v q
TMPDIR=$work/tmp dotnet bin/Debug/net11.0/AppHost.dll >"$work/log" 2>&1 &
host=$!
deadline=$((SECONDS + 120))
until [ -s "$work/sent" ]; do
  kill -0 "$host" && [ $SECONDS -lt $deadline ] || { cat "$work/log" && echo "FAILED: nothing was written" && exit 1; }
  sleep 0.2
done
echo "ok  the worker wrote $(cat "$work/sent")"

kill "$host"
wait "$host"
host=
! compgen -G "$work/tmp/fastlog-*" || { cat "$work/log" && echo "FAILED: the broker's data is left" && exit 1; }
echo "ok  the app host has stopped, and the broker's data is gone"
