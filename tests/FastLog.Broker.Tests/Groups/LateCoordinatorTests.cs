using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using FastLog.Testing.Disk;

namespace FastLog.Broker.Tests.Groups;

public sealed class LateCoordinatorTests
{
    [Fact]
    public async Task Groups_are_served_once_a_full_disk_has_room_for_their_log()
    {
        var files = new SimulatedFileSystem(seed: 1);
        await using var broker = await TestBroker.StartAsync(files, _ => ["offsets.topic.num.partitions=1"]);
        using var client = broker.Connect();
        client.CreateTopic("t");
        files.Fault = (call, path) =>
            call is "creat" or "pwrite" && path.Contains("/__consumer_offsets-0/", StringComparison.Ordinal)
                ? DiskException.OutOfSpace
                : 0;
        client.Send(new FindCoordinatorRequest { Key = "g" }, 1);
        Assert.NotEqual(ErrorCode.None, Commit());

        files.Fault = null;

        await Wait.UntilAsync(() => Commit() == ErrorCode.None);

        ErrorCode Commit() => OffsetRequests.ErrorsOf(client.Send(OffsetRequests.Commit("g", "t", (0, 5)), 8))[0];
    }
}
