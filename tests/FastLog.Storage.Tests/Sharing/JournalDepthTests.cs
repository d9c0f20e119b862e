namespace FastLog.Storage.Tests.Sharing;

/// <summary>How far rounds of the journal overlap on modelled volumes.</summary>
public sealed class JournalDepthTests
{
    // With one round at a time, five batches of 16 KB get less than 20 MB/s through a latency of 2 ms.
    [Fact]
    public void A_producer_with_five_batches_in_flight_waits_for_one_sync_where_the_disk_has_requests_to_spare()
    {
        var (megabytes, _) = Run(new(500, 16_000, latencyMs: 2), batchBytes: 16_000, perSecond: 10_000, inFlightMax: 5);

        Assert.InRange(megabytes, 28, 40);
    }

    [Fact]
    public void A_small_write_waits_for_one_sync_there()
    {
        var (_, medianMs) = Run(new(500, 16_000, latencyMs: 2), batchBytes: 200, perSecond: 1_000, inFlightMax: 100);

        Assert.InRange(medianMs, 2, 2.5);
    }

    // One round at a time would take 3.4 ms, and four of them 8.
    [Fact]
    public void Rounds_do_not_queue_at_a_disk_that_has_no_request_to_spare()
    {
        var (_, medianMs) = Run(new(125, 500, latencyMs: 2), batchBytes: 200, perSecond: 2_000, inFlightMax: 100);

        Assert.InRange(medianMs, 2, 4.5);
    }

    private static (double Megabytes, double MedianMs) Run(
        ModelVolume volume, int batchBytes, int perSecond, int inFlightMax)
    {
        const int Seconds = 5;
        var directory = new ModelDirectory(volume) { OfferedMegabytes = 0.001 };
        var client = directory.AddBystander(perSecond, batchBytes, inFlightMax);
        directory.Run(Seconds);

        directory.Run(Seconds);

        var latencies = client.Latencies.Order().ToList();
        return (latencies.Count * (double)batchBytes / Seconds / 1e6, 1000 * latencies[latencies.Count / 2]);
    }
}
