using System.Diagnostics;
using FastLog.Client;
using FastLog.Configs.Variables;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Security;
using FastLog.Security.Properties;
using FastLog.Testing.Programs;

namespace FastLog.Server.Tests.Commands.Init;

/// <summary>
/// Hosts with the Debian package, on which the commands that <c>cluster init</c> prints are pasted. A host is a
/// loopback address and a folder. Small scripts stand in for ssh, sudo and systemd, and nodes run in this process.
/// </summary>
internal sealed class InitHosts : IAsyncDisposable
{
    private readonly ScratchDirectory _root = new();
    private readonly ReservedPorts _ports = new(4);
    private readonly Dictionary<string, NodeHost> _running = [];

    public InitHosts()
    {
        Needs.That(OperatingSystem.IsLinux(), "the nodes' scripts are for Linux");
        Directory.CreateDirectory(PathOf("bin"));
        File.CreateSymbolicLink(PathOf("bin/fastlog"), Checkout.Executable);
        (string Name, string Text)[] programs =
        [
            ("scp", """
                host="$ROOT/${3%:}"
                cp -rp "$2" "$host"
                sed -i "s,/etc/,$host/etc/,g; s,/var/lib/,$host/var/lib/,g; s,/srv/,$host/srv/,g" "$host/${2##*/}"/[is]*
                """),
            ("ssh", """cd "$ROOT/$2" && HOST=$2 sh -c "$3" """),
            ("sudo", """exec "$@" """),
            ("runuser", """shift 3; exec "$@" """),
            ("chown", """echo "$*" >>"$ROOT/$HOST/chown.log" """),
            ("systemctl", """echo "$*" >>"$ROOT/$HOST/systemctl.log" """),
        ];
        foreach (var (name, text) in programs)
        {
            File.WriteAllText(PathOf($"bin/{name}"), $"#!/bin/sh\nset -eu\n{text}\n");
            File.SetUnixFileMode(PathOf($"bin/{name}"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        Fastlog = new Executable(_root.Path);
    }

    public Executable Fastlog { get; }

    /// <summary>The options for ports that no other test has.</summary>
    public string PortOptions =>
        $"--port clients={_ports[0]} --port controller={ControllerPort} "
        + $"--port nodes={NodesPort} --port http={HttpPort}";

    public int ControllerPort => _ports[1];

    public int NodesPort => _ports[2];

    public int HttpPort => _ports[3];

    public string PathOf(string name) => Path.Combine(_root.Path, name);

    /// <summary>Gives a host the package's configuration.</summary>
    public void InstallPackage(string host)
    {
        Directory.CreateDirectory(PathOf($"{host}/etc/fastlog"));
        Directory.CreateDirectory(PathOf($"{host}/var/lib/fastlog"));
        File.WriteAllText(
            ConfigOf(host),
            $"listeners=PLAINTEXT://{host}:0\nhttp.listeners=\nlog.dirs={PathOf($"{host}/var/lib/fastlog/data")}\n");
    }

    public string ConfigOf(string host) => PathOf($"{host}/etc/fastlog/server.properties");

    /// <summary>Starts a node with the files that its host has. They must cause no warning.</summary>
    public async Task<NodeHost> StartAsync(string host)
    {
        var settings = NodeSettings.Read(
            new(ConfigOf(host)) { Overrides = [ScratchDirectory.SmallJournal], IsFromEnvironment = false });
        Assert.Empty(settings.Warnings);
        var node = await NodeHost.StartAsync(settings.Config, cancellationToken: Wait.Timeout());
        lock (_running)
        {
            return _running[host] = node;
        }
    }

    public ValueTask StopAsync(string host) => _running[host].DisposeAsync();

    /// <summary>Runs the printed commands that begin with a word, or with more.</summary>
    public async Task<(int ExitCode, string Output)> PasteAsync(string printed, string start)
    {
        var lines = printed.Split('\n').Where(line => line.StartsWith($"  {start}", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(lines);
        var shell = new ProcessStartInfo("sh", ["-ec", "exec 2>&1\n" + string.Join('\n', lines).TrimEnd('&')])
        {
            WorkingDirectory = _root.Path,
            RedirectStandardOutput = true,
            Environment =
            {
                ["PATH"] = $"{PathOf("bin")}:{Environment.GetEnvironmentVariable("PATH")}",
                ["ROOT"] = _root.Path,
                ["XDG_CONFIG_HOME"] = _root.Path,
            },
        };
        using var process = Process.Start(shell)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output);
    }

    /// <summary>The same for commands that must succeed.</summary>
    public async Task FollowAsync(string printed, string start)
    {
        var (exitCode, output) = await PasteAsync(printed, start);
        Assert.True(exitCode == 0, output);
    }

    /// <summary>A client with a user's file of the folder prod, and perhaps other CAs.</summary>
    public ClientOptions ClientOf(string user, string? trustStore = null)
    {
        var properties = PropertiesFile.Read(PathOf($"prod/admin/{user}.properties")).ToDictionary();
        if (trustStore is not null)
        {
            properties["ssl.truststore.location"] = PathOf(trustStore);
        }

        return new()
        {
            BootstrapServers = properties["bootstrap.servers"],
            Security = ClientSecurity.FromProperties(properties),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_running.Values.Select(node => node.DisposeAsync().AsTask()));
        _ports.Dispose();
        _root.Dispose();
    }
}
