using FastLog.Interop.Harness;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Disk;

/// <summary>A server on a disk that something else has filled to the last byte.</summary>
public sealed class FullDiskTests
{
    private const int DiskMebibytes = 48;
    private const int RecordsCount = 12;
    private const int RecordBytes = 500_000;

    [Fact]
    public async Task What_is_deleted_gives_its_space_back_and_the_server_stops_and_starts()
    {
        await using var disk = await SmallDisk.MountAsync(DiskMebibytes);
        await using var broker = await BrokerProcess.StartAsync($"log.dirs={Path.Combine(disk.Path, "data")}");
        await using (var client = await WireClient.OpenAsync(broker.Port))
        {
            foreach (var topic in new[] { "first", "second", "third" })
            {
                Assert.Equal(WireErrors.None, await client.CreateTopicAsync(topic, 1, ("segment.bytes", "1048576")));
                await ProduceAsync(client, topic, RecordsCount);
            }

            disk.FillUp("others-1");
            Assert.Equal(WireErrors.None, await client.DeleteTopicAsync("first"));
            await WaitForSpaceAsync(disk);

            disk.FillUp("others-2");
            Assert.Equal(RecordsCount, await client.DeleteRecordsAsync("second", 0, RecordsCount));
            await WaitForSpaceAsync(disk);
            disk.FillUp("others-3");
        }

        Assert.Equal(0, await broker.TerminateAsync());
        Assert.True(File.Exists(Path.Combine(disk.Path, "data", ".kafka_cleanshutdown")));
        await broker.RestartAsync();
        await broker.KillAsync();
        await broker.RestartAsync();

        await using var again = await WireClient.OpenAsync(broker.Port);
        Assert.Equal(RecordsCount, await again.StartOffsetAsync("second", 0));
        Assert.Equal(RecordsCount, await again.EndOffsetAsync("third", 0));
        Assert.Equal(WireErrors.None, await again.DeleteTopicAsync("third"));
        await WaitForSpaceAsync(disk);
        await ProduceAsync(again, "second", 1);
    }

    private static async Task ProduceAsync(WireClient client, string topic, int recordsCount)
    {
        var value = new string('.', RecordBytes);
        for (var i = 0; i < recordsCount; i++)
        {
            var batch = WireBatch.Encode([value], DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), WireProducer.None);
            Assert.Equal(WireErrors.None, (await client.ProduceAsync(topic, 0, batch)).Error);
        }
    }

    private static async Task WaitForSpaceAsync(SmallDisk disk)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (new DriveInfo(disk.Path).AvailableFreeSpace < (RecordsCount - 3) * RecordBytes)
        {
            await Task.Delay(50, deadline.Token);
        }
    }
}
