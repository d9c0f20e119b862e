using System.Globalization;
using FastLog.Client;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.Security.Authorization;

namespace FastLog.LoadGen.Suite.Targets;

/// <summary>A broker like the one that is measured, but with a protection.</summary>
internal sealed class GuardedBroker : IAsyncDisposable
{
    /// <summary>How many ACLs the authorizer knows.</summary>
    public const int AclsCount = 10_000;

    private const int AclsPerRequest = 1_000;

    private readonly BrokerProcess _process;

    private GuardedBroker(BrokerProcess process, string name, string address, string? commandConfig)
    {
        _process = process;
        Target = new Target(name, address, [process.Pid], IsPeer: true) { CommandConfig = commandConfig };
    }

    /// <summary>Where loads find it.</summary>
    public Target Target { get; }

    /// <summary>Starts one and waits until it is ready.</summary>
    /// <param name="program">The executable <c>fastlog</c>.</param>
    /// <param name="guard">What it has.</param>
    /// <param name="folder">Where its log goes, and its keys.</param>
    /// <param name="outputFolder">What it prints goes to a file in here.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="SuiteException">It does not start.</exception>
    /// <exception cref="KafkaException">It does not take the ACLs.</exception>
    public static async Task<GuardedBroker> StartAsync(
        string program, Guard guard, string folder, string outputFolder, CancellationToken cancellationToken)
    {
        var address = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{FreePort.Find(1)[0]}");
        var keys = Path.Combine(folder, "tls");
        var commandConfig = Path.Combine(keys, "client.properties");
        var isEncrypted = guard is Guard.Tls or Guard.ResumedTls;
        if (isEncrypted)
        {
            await RunAsync(program, ["tls", "dev", keys], cancellationToken);
        }

        var clientsAddress = address;
        if (guard == Guard.ResumedTls)
        {
            // The runtime keeps sessions for a host's name, and none for an address.
            clientsAddress = address.Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
            await File.AppendAllLinesAsync(commandConfig, ["ssl.enabled.protocols=TLSv1.2"], cancellationToken);
        }

        var process = BrokerProcess.Start(
            program,
            address,
            isEncrypted
                ? BrokerSettings.WithTls(address, Path.Combine(folder, "log"), keys)
                : BrokerSettings.WithAuthorizer(address, Path.Combine(folder, "log")),
            Path.Combine(outputFolder, $"broker-{guard}.txt".ToLowerInvariant()));
        GuardedBroker broker = isEncrypted
            ? new(process, "FastLog-TLS", clientsAddress, commandConfig)
            : new(process, "FastLog-ACLs", clientsAddress, commandConfig: null);
        try
        {
            await process.WaitUntilReadyAsync(cancellationToken);
            if (guard == Guard.Acls)
            {
                await AddAclsAsync(address, cancellationToken);
            }

            return broker;
        }
        catch
        {
            await broker.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await _process.StopAsync();
        }
        finally
        {
            await _process.DisposeAsync();
        }
    }

    /// <summary>The rights of a thousand teams, and of whoever measures here.</summary>
    public static IEnumerable<AclBinding> Acls() => Enumerable.Range(0, AclsCount - 1)
        .Select(number => Allow(
            $"team-{number / 10}-topic-{number % 10}",
            number % 10 == 0 ? AclPatternType.Prefixed : AclPatternType.Literal,
            $"User:team-{number / 10}",
            number % 2 == 0 ? AclOperation.Write : AclOperation.Read))
        .Append(Allow("acls-", AclPatternType.Prefixed, "User:ANONYMOUS", AclOperation.All));

    private static AclBinding Allow(
        string topic, AclPatternType pattern, string principal, AclOperation operation) => new(
        AclResourceType.Topic, topic, pattern, principal, AclBinding.Wildcard, operation, AclPermissionType.Allow);

    private static async Task AddAclsAsync(string address, CancellationToken cancellationToken)
    {
        await using AdminClient admin = new(new ClientOptions { BootstrapServers = address });
        foreach (var acls in Acls().Chunk(AclsPerRequest))
        {
            await admin.CreateAclsAsync(acls, cancellationToken);
        }
    }

    private static async Task RunAsync(
        string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var child = await ChildProcess.RunAsync(program, arguments, isErrorShown: false, cancellationToken);
        if (child.ExitCode != 0)
        {
            throw new SuiteException($"fastlog {string.Join(' ', arguments)} failed: {child.LastErrorLine}");
        }
    }
}
