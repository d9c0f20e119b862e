using FastLog.Client;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.Security.Authorization;

namespace FastLog.LoadGen.Targets;

/// <summary>A broker like the one that is measured, but with a protection.</summary>
internal static class GuardedBroker
{
    /// <summary>How many ACLs the authorizer knows.</summary>
    public const int AclsCount = 10_000;

    public const string TlsName = "FastLog-TLS";

    private const int AclsPerRequest = 1_000;

    /// <summary>Starts one, waits until it is ready, and says where loads find it.</summary>
    /// <param name="node">The broker; its keys go beside its log.</param>
    /// <param name="guard">What it has.</param>
    /// <param name="program">The executable <c>fastlog</c>, which makes the keys.</param>
    /// <exception cref="BenchException">It does not start.</exception>
    /// <exception cref="KafkaException">It does not take the ACLs.</exception>
    public static Task<Target> StartAsync(ServerNodes node, Guard guard, string program) =>
        guard == Guard.Acls ? WithAclsAsync(node) : WithTlsAsync(node, program, guard == Guard.ResumedTls);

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

    private static async Task<Target> WithAclsAsync(ServerNodes node)
    {
        // The authorizer lets everybody add the ACLs that come first.
        await node.StartAsync(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:admin",
            "allow.everyone.if.no.acl.found=true");
        await using var admin = node.NewAdmin();
        foreach (var acls in Acls().Chunk(AclsPerRequest))
        {
            await admin.CreateAclsAsync(acls, node.Cancellation);
        }

        return node.As("FastLog-ACLs");
    }

    private static async Task<Target> WithTlsAsync(ServerNodes node, string program, bool isResumed)
    {
        var keys = await DevelopmentKeys.MakeAsync(program, $"{node.LogFolder}-keys", node.Cancellation);
        var (address, commandConfig) = (node.Addresses, keys.CommandConfig);
        await node.StartAsync([$"listeners=SSL://{address}", .. keys.BrokerSettings]);
        if (isResumed)
        {
            // The runtime keeps sessions for a host's name, and none for an address.
            address = $"localhost:{node.Endpoint.Port}";
            await File.AppendAllLinesAsync(commandConfig, ["ssl.enabled.protocols=TLSv1.2"], node.Cancellation);
        }

        return node.As(TlsName) with { Address = address, CommandConfig = commandConfig };
    }
}
