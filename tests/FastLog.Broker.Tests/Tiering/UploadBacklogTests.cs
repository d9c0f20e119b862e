using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Platform.Sharing;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>What a disk hears of the uploads that wait on it.</summary>
[Trait("Speed", "Slow")]
public sealed class UploadBacklogTests
{
    [Fact]
    public async Task A_disk_knows_the_bytes_that_throttled_uploads_have_left()
    {
        using var store = new ScratchDirectory(isInMemory: true);
        await using var broker = await TestBroker.StartAsync(new PosixFileSystem(), _ =>
        [
            $"{TieringConfig.UrlKey}={new Uri(store.Path)}",
            "remote.log.manager.task.interval.ms=5",
            "remote.log.manager.copy.max.bytes.per.second=1",
        ]);
        using var client = broker.Connect();
        client.CreateTopic("t", 1, ("remote.storage.enable", "true"), ("segment.bytes", "1500"));
        var batch = TestBatch.Of(new string('x', 1_000));
        for (var i = 0; i < 10; i++)
        {
            client.Produce("t", batch, 0);
        }

        // The quota lets the first segment pass before it is in debt.
        var device = broker.Server.Replicas.Find("t", 0)!.Disk.Device;
        Wait.Until(() => device.Backlogs[(int)BacklogKind.Uploads].SizeInBytes >= 8 * batch.Length);

        var backlog = device.Backlogs[(int)BacklogKind.Uploads];
        Assert.InRange(backlog.SizeInBytes, 8 * batch.Length, 10 * batch.Length);
        Assert.Equal(0, backlog.Urgency);
    }
}
