using FastLog.Client;
using FastLog.Hosting;
using FastLog.Security;
using FastLog.Security.Authorization;

namespace FastLog.Server.Tests.Commands;

/// <summary>A broker with ACLs, the super user root, and the user bob, who may do nothing at first.</summary>
internal sealed class SecuredBroker(ScratchDirectory scratch, NodeHost node) : IAsyncDisposable
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    /// <summary>The listener without a login, where everybody is a super user.</summary>
    public string OpenAddress => node.EndPoints[1].EndPoint.ToString();

    public static async Task<SecuredBroker> StartAsync()
    {
        var scratch = new ScratchDirectory(isInMemory: true);
        return new(scratch, await NodeHost.StartAsync(
            scratch.Path,
            [
                "listeners=SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms=PLAIN",
                $"listener.name.sasl_plaintext.plain.sasl.jaas.config={Plain} user_root=secret user_bob=secret;",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:root;User:ANONYMOUS",
            ]));
    }

    public static AclBinding Allow(string user, AclOperation operation, string topic) => new(
        AclResourceType.Topic, topic, AclPatternType.Literal, $"User:{user}", "*", operation, AclPermissionType.Allow);

    public ClientOptions OptionsOf(string user) => new()
    {
        BootstrapServers = node.BootstrapServers,
        ClientId = $"app-of-{user}",
        Security = ClientSecurity.FromProperties(new Dictionary<string, string>
        {
            ["security.protocol"] = "SASL_PLAINTEXT",
            ["sasl.mechanism"] = "PLAIN",
            ["sasl.jaas.config"] = $"{Plain} username={user} password=secret;",
        }),
    };

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        scratch.Dispose();
    }
}
