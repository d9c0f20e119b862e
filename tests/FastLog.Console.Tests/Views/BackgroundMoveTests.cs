using FastLog.Client;
using FastLog.Hosting;
using FastLog.Security;
using FastLog.WebConsole.Views;

namespace FastLog.WebConsole.Tests.Views;

[Trait("Speed", "Slow")]
public sealed class BackgroundMoveTests
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    [Fact]
    public async Task A_drain_that_is_refused_keeps_the_way_back_of_the_one_before()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var node = await NodeHost.StartAsync(
            scratch.Path,
            [
                "listeners=SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms=PLAIN",
                $"listener.name.sasl_plaintext.plain.sasl.jaas.config={Plain} user_bob=secret;",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS",
            ]);
        var options = new ClientOptions
        {
            BootstrapServers = node.BootstrapServers,
            Security = ClientSecurity.FromProperties(new Dictionary<string, string>
            {
                ["security.protocol"] = "SASL_PLAINTEXT",
                ["sasl.mechanism"] = "PLAIN",
                ["sasl.jaas.config"] = $"{Plain} username=bob password=secret;",
            }),
        };
        var before = new MoveOutcome(false, new(true, [new("t", 0, [4], [1], null)])) { Cordoned = 4 };
        var lastMoves = new LastMoves();
        lastMoves.Change("bob", _ => before);
        var move = new BackgroundMove(options, "bob", lastMoves);

        await Assert.ThrowsAsync<KafkaException>(() => move.BeginAsync(
            new([new("t", 0, [1], [2], null)], ThrottleBytesPerSecond: 1_000, Drains: 1),
            new Dictionary<string, Guid>(),
            Wait.Timeout()));

        Assert.Same(before, move.Last);
    }
}
