using FastLog.Broker.Usage;
using FastLog.Protocol;

namespace FastLog.Broker.Tests.Usage;

public sealed class UsageMetersTests(ITestOutputHelper output)
{
    private static readonly UsageMeters.PartitionKey Partition = new(UsageKind.Written, Guid.NewGuid(), 0);

    [Fact]
    public void A_meter_gives_exactly_what_was_added_within_a_window()
    {
        var random = TestSeed.Begin(output);
        long nowMs = random.Next(100_000);
        var meter = new UsageMeter(nowMs);
        var added = new List<(long AtMs, long Bytes)>();
        for (var step = 0; step < 2_000; step++)
        {
            nowMs += random.Next(random.GetItems([2, 3_000, 8_000, 150_000], 1)[0]);
            if (random.Next(3) > 0)
            {
                added.Add((nowMs, 1 + random.Next(1_000)));
                meter.Add(nowMs, added[^1].Bytes, records: 2);
            }

            var window = UsageWindow.Before(nowMs, random.Next(1, 70_000));
            var within = added.FindAll(one => one.AtMs >= window.StartMs);
            Assert.Equal((within.Sum(one => one.Bytes), 2 * within.Count, within.Count), meter.In(window));
        }
    }

    [Fact]
    public void Clients_without_room_count_under_their_user_and_then_together_and_nothing_is_lost()
    {
        var meters = new UsageMeters(clientMetersMax: 8);
        for (var i = 0; i < 1_000; i++)
        {
            meters.CountRecords(1, new($"User:{i / 100}", $"client-{i}", "host"), Partition, bytes: 10, records: 1);
        }

        var bytes = meters.Clients.ToDictionary(one => one.Key.Client, one => one.Value.In(new(0, 1)).Bytes);
        Assert.Equal((11, 10_000), (bytes.Count, bytes.Values.Sum()));
        Assert.Equal((1_000, 8_000), (bytes[new("User:1", null, null)], bytes[UsageClient.Others]));

        // A full table gives up idle clients early, so that new ones get their names again.
        meters.Sweep(70_000);
        meters.CountRequest(70_000, new("User:new", new string('x', 30_000), "host"));
        Assert.Equal(200, Assert.Single(meters.Clients).Key.Client.ClientId!.Length);
    }

    [Fact]
    public void An_idle_partition_keeps_no_meter_and_a_client_is_remembered_for_an_hour()
    {
        var meters = new UsageMeters(clientMetersMax: 8);
        meters.CountRecords(0, UsageClient.Broker, Partition, bytes: 10, records: 1);

        meters.Sweep(UsageWindow.LengthMsMax);
        Assert.Single(meters.Partitions);
        meters.Sweep(UsageMeters.ClientKeptMs);
        Assert.Empty(meters.Partitions);
        Assert.Single(meters.Clients);
        meters.Sweep(UsageMeters.ClientKeptMs + 1);
        Assert.Empty(meters.Clients);
    }
}
