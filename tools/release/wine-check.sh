#!/usr/bin/env bash
# Runs an embedded cluster of three nodes and the command line on .NET for win-x64, under Wine. All listens on loopback.
#
#   wine-check.sh               builds first
#   wine-check.sh --no-build    takes what is built
#
# Needs Debian's wine and wine64. It is not among the tests, because they and the runtime are a large download.
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1

if [ "${1:-}" != --no-build ]; then
  dotnet build src/FastLog.Server -c Release -v q
  dotnet build src/FastLog.Embedded.Registry -c Release -v q
fi

work=$(mktemp -d)
export WINEPREFIX=$work/wine WINEDEBUG=-all
trap 'wineserver -k || true; wineserver -w; rm -rf "$work"' EXIT

# The assemblies are portable. One program brings the runtime for Windows: with arguments it is fastlog.
mkdir "$work/check"
cat >"$work/check/check.csproj" <<END
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <InvariantGlobalization>true</InvariantGlobalization>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup>
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <Reference Include="$PWD/artifacts/bin/FastLog.Server/release/*.dll" />
    <Reference Include="$PWD/artifacts/bin/FastLog.Embedded.Registry/release/FastLog.Embedded*.dll" />
  </ItemGroup>
</Project>
END
cat >"$work/check/Program.cs" <<'END'
using System.Diagnostics;
using System.Reflection;
using FastLog.Embedded;
using FastLog.Embedded.Registry;

if (args.Length > 0)
{
    return (int)Assembly.Load("fastlog").EntryPoint.Invoke(null, [args]);
}

await using var broker =
    await EmbeddedBroker.StartAsync(new EmbeddedBrokerOptions { NodesCount = 3 }.WithSchemaRegistry());
Environment.SetEnvironmentVariable("FASTLOG_BOOTSTRAP_SERVER", broker.BootstrapServers);
Environment.SetEnvironmentVariable("FASTLOG_SCHEMA_REGISTRY", broker.SchemaRegistryUrl.Split(',')[0]);
Console.WriteLine($"ok: three nodes on {Environment.OSVersion}");
Run("server", "runs only on Linux", exitCode: 1);
Run("topic create orders", "orders");
Run("produce orders", "", input: "before\n");
var leader = await broker.LeaderOfAsync("orders");
await leader.KillAsync();
await broker.LeaderOfAsync("orders");
Run("produce orders --compression zstd", "", input: "after\n");
await leader.StartAsync();
await broker.WaitUntilInSyncAsync();
Console.WriteLine("ok: the leader was killed, and is back in sync");
Run("consume orders --from start", "before\nafter\n");
File.WriteAllText("order.avsc", "\"string\"");
Run("schema register orders-value order.avsc", "orders-value");
return 0;

static void Run(string line, string expected, string input = "", int exitCode = 0)
{
    using var command = Process.Start(new ProcessStartInfo(Environment.ProcessPath, line)
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    });
    command.StandardInput.Write(input);
    command.StandardInput.Close();
    var errors = command.StandardError.ReadToEndAsync();
    var output = command.StandardOutput.ReadToEnd() + errors.Result;
    command.WaitForExit();
    Console.WriteLine(command.ExitCode == exitCode && output.Contains(expected)
        ? $"ok: fastlog {line}"
        : throw new Exception($"fastlog {line}: exit code {command.ExitCode}\n{output}"));
}
END
dotnet build "$work/check" -r win-x64 --self-contained -v q -o "$work/out"

# .NET needs Windows 10, and Wine cannot map its code twice. Wine's own Mono and browser are not to be downloaded.
WINEDLLOVERRIDES='mscoree,mshtml=' wine winecfg -v win10
cd "$work/out"
WINEDLLOVERRIDES='winedbg.exe=' DOTNET_EnableWriteXorExecute=0 timeout 300 wine check.exe </dev/null 2>&1 | cat
