using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Kerberos;

/// <summary>MIT's KDC on a loopback port, with all its files in a folder of its own. Each of <see cref="Principals"/>
/// has a keytab named after its first part.</summary>
public sealed class Kdc : IAsyncDisposable
{
    internal const string Realm = "FASTLOG.TEST";

    private static readonly string[] Principals = ["kafka/127.0.0.1", "web/127.0.0.1", "alice", "Etl/db.example"];

    private readonly DataDirectory _files = new();
    private readonly int _port = LoopbackPort.Free();
    private RunningProgram? _server;
    private Task? _started;

    /// <summary>What every program needs to use this KDC and nothing of the machine's Kerberos.</summary>
    internal Dictionary<string, string> Variables => new()
    {
        ["KRB5_CONFIG"] = PathOf("krb5.conf"),
        ["KRB5_KDC_PROFILE"] = PathOf("kdc.conf"),
        ["KRB5RCACHEDIR"] = _files.Path,
        ["KRB5CCNAME"] = PathOf("no.cache"),
    };

    /// <summary>The first test starts the server, because a fixture cannot skip its tests.</summary>
    internal Task StartOnceAsync() => _started ??= StartAsync();

    private async Task StartAsync()
    {
        foreach (var path in new[] { "krb5kdc", "kdb5_util", "kadmin.local" }.Select(Find))
        {
            Needs.That(File.Exists(path), $"{path} is missing. tools/test.sh unpacks MIT's KDC on Debian.");
            Needs.Program(path);
        }

        WriteClientConfig("krb5.conf", "1h");
        var plugins = Path.Combine(Path.GetDirectoryName(Find("krb5kdc"))!, "..", "lib");
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 4 };
        await File.WriteAllTextAsync(PathOf("kdc.conf"), $$"""
            [kdcdefaults]
            kdc_listen = ""
            kdc_tcp_listen = 127.0.0.1:{{_port}}
            [realms]
            {{Realm}} = {
              database_name = {{PathOf("database")}}
              key_stash_file = {{PathOf("stash")}}
            }
            [dbmodules]
            db_module_dir = {{Path.GetDirectoryName(Directory.EnumerateFiles(plugins, "db2.so", options).First())}}
            [logging]
            default = STDERR
            """);
        await ExternalProgram.SucceedAsync(
            Find("kdb5_util"), ["create", "-s", "-P", "master"], environment: Variables);
        await AdministerAsync([.. Principals.Select(principal => $"addprinc -randkey +requires_preauth {principal}")]);
        await AdministerAsync(
        [
            .. Principals.Select(principal => $"ktadd -norandkey -k {KeytabOf(principal.Split('/')[0])} {principal}"),
            // The brokers' keytab has the keys of another service too.
            $"ktadd -norandkey -k {KeytabOf("kafka")} web/127.0.0.1",
        ]);
        _server = RunningProgram.Start(Find("krb5kdc"), ["-n"], _ => { }, Variables);
        await Wait.UntilAsync(() => CountInLog("commencing operation") > 0 || !_server.IsRunning);
        Assert.True(_server.IsRunning, _server.Output.ToString());
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _files.Dispose();
    }

    internal string PathOf(string name) => Path.Combine(_files.Path, name);

    internal string KeytabOf(string name) => PathOf($"{name}.keytab");

    /// <summary>The JAAS entry of a principal with its keytab.</summary>
    internal string LoginOf(string principal) => "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true "
        + $"storeKey=true keyTab=\"{KeytabOf(principal.Split('/')[0])}\" principal=\"{principal}@{Realm}\";";

    /// <summary>How many lines of the KDC's log have all these words.</summary>
    internal int CountInLog(params string[] words) =>
        _server!.Output.Lines.Count(line => words.All(word => line.Contains(word, StringComparison.Ordinal)));

    /// <summary>Runs commands of kadmin.</summary>
    internal Task AdministerAsync(params string[] commands) => ExternalProgram.SucceedAsync(
        Find("kadmin.local"),
        ["-p", "admin"],
        System.Text.Encoding.UTF8.GetBytes(string.Join('\n', commands) + "\n"),
        Variables);

    /// <summary>Runs kinit, and returns variables with which a program has its ticket.</summary>
    internal async Task<Dictionary<string, string>> LogInAsync(string principal)
    {
        var variables = Variables;
        variables["KRB5CCNAME"] = PathOf($"{Guid.NewGuid():N}.cache");
        await ExternalProgram.SucceedAsync(
            "kinit", ["-k", "-t", KeytabOf(principal.Split('/')[0]), principal], environment: variables);
        return variables;
    }

    /// <summary>Writes a krb5.conf that asks no DNS, and returns its path.</summary>
    internal string WriteClientConfig(string name, string ticketLifetime)
    {
        File.WriteAllText(PathOf(name), $$"""
            [libdefaults]
            default_realm = {{Realm}}
            ticket_lifetime = {{ticketLifetime}}
            dns_lookup_kdc = false
            dns_lookup_realm = false
            dns_uri_lookup = false
            dns_canonicalize_hostname = false
            rdns = false
            udp_preference_limit = 1
            [realms]
            {{Realm}} = {
              kdc = 127.0.0.1:{{_port}}
            }

            """);
        return PathOf(name);
    }

    // tools/test.sh unpacks the servers' packages into the folder of the build.
    private static string Find(string program) =>
        new[] { "krb5-kdc", "krb5-admin-server" }
            .Select(package => Path.Combine(TestRunPaths.Repository, "artifacts", package, "usr", "sbin", program))
            .FirstOrDefault(File.Exists) ?? $"/usr/sbin/{program}";
}
