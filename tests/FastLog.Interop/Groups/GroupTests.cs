using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Groups;

/// <summary>
/// Groups of clients we did not write, whose members join, leave and are killed while a producer writes: every
/// acknowledged record is consumed.
/// </summary>
public sealed class GroupTests(GroupBroker fixture, ITestOutputHelper output) : IClassFixture<GroupBroker>
{
    /// <summary>Clients and how many members there are at the most.</summary>
    public static TheoryData<GroupClient, int> Clients => new()
    {
        { GroupClient.KafkaJs, 1 },
        { GroupClient.KafkaJs, 3 },
        { GroupClient.KafkaJs, 5 },
        { GroupClient.PlatformaticClassic, 3 },
        { GroupClient.PlatformaticConsumer, 3 },
        { GroupClient.ConfluentClassic, 3 },
        { GroupClient.ConfluentConsumer, 3 },
    };

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task Every_record_is_consumed_while_members_come_and_go(GroupClient client, int membersCount)
    {
        Needs.That(
            client is not (GroupClient.ConfluentClassic or GroupClient.ConfluentConsumer)
                || NodePackage.Confluent.IsInstalled,
            "Confluent's client for JavaScript is missing. tools/test-programs/build-confluent.sh compiles it.");
        await using GroupStand stand = await StartAsync(client, $"moving-{client}-{membersCount}");
        await stand.JoinAsync(1);
        await stand.UntilSharedAsync();
        if (membersCount > 1)
        {
            await stand.JoinAsync(membersCount - 1);
            await stand.UntilSharedAsync();
        }

        await stand.KillOneAsync();
        await stand.JoinAsync(1);
        await stand.UntilSharedAsync();
        if (membersCount > 1)
        {
            await stand.LeaveAsync(1);
            await stand.UntilSharedAsync();
        }

        await stand.UntilAllIsReadAsync();
        if (client == GroupClient.KafkaJs)
        {
            stand.Consumed.AssertOrder();
        }
    }

    private Task<GroupStand> StartAsync(GroupClient client, string name) => GroupStand.StartAsync(output, fixture.Broker, client, name);
}
