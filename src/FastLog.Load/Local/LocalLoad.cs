using FastLog.Client;
using FastLog.Load.Consuming;
using FastLog.Load.Judging;
using FastLog.Load.Loads;
using FastLog.Load.Results;
using static FastLog.Load.Conditions.Wording;

namespace FastLog.Load.Local;

/// <summary>Starts nodes, warms them, and produces at full speed and then at half of that rate, which the disk then
/// gets alone. Its result is the one at full speed, with a <see cref="LocalSummary"/>. An interrupted run has no
/// result.</summary>
internal sealed class LocalLoad(LoadTarget target, ProduceSettings produce, LoadExtent extent, LocalSettings settings)
{
    // Each step has new clients. They first run for a tenth of the step, so that connecting does not count.
    private const int LeadDivisor = 10;

    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        Say($"[1/5] Measuring the disk alone, and starting {Count(settings.NodesCount, "node")}.");
        return await NodesProcess.UseAsync(settings, target.PartitionsCount, MeasureAsync, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<LoadResult> MeasureAsync(
        StartedNodes nodes, DiskWitness witness, CancellationToken cancellationToken)
    {
        Say($"      The data takes up to {nodes.SpaceGigabytes} GB in {nodes.Folder}, and is deleted afterwards.");
        if (nodes.Disk.IsMemory)
        {
            Say($"Warning: {LocalText.MemoryWarning}");
        }

        var cluster = target with
        {
            BootstrapServers = nodes.BootstrapServers,
            BrokerPids = nodes.ProcessIds,
            Topic = "load",
            ReplicasCount = (short)settings.NodesCount,
            Notes = null,
        };
        var time = extent.Duration!.Value;
        var step = extent with
        {
            WarmupRecordsCount = extent.RecordsCount == long.MaxValue
                ? long.MaxValue
                : extent.RecordsCount / LeadDivisor,
            WarmupDuration = time / LeadDivisor,
        };

        Say($"[2/5] Warming up for {Time(settings.WarmupTime)}.");
        var warmup = new LoadExtent { RecordsCount = long.MaxValue, Duration = settings.WarmupTime };
        var warm = await ProduceAsync(cluster, null, warmup).ConfigureAwait(false);

        // The first question makes the nodes take the sample that the second one is compared with.
        Say($"[3/5] Writing at full speed for {Time(time)}.");
        await AskNodesAsync(cluster, time, cancellationToken).ConfigureAwait(false);
        var peak = await ProduceAsync(cluster, null, step).ConfigureAwait(false);
        var resources = await AskNodesAsync(cluster, time, cancellationToken).ConfigureAwait(false);

        var rate = Math.Max(1, Math.Round(peak.RecordsPerSecond / 2));
        Say($"[4/5] Deleting those records, and writing at half of that rate, {rate:N0} records/s, for {Time(time)}.");
        var isQuiet = await PeakRemains.ClearAsync(cluster, nodes.Folder, cancellationToken).ConfigureAwait(false);

        // The partitions fill evenly, so retention deletes from all at once. It begins as late as the space allows.
        var roomy = cluster with
        {
            Topic = "half",
            TopicConfigs = new Dictionary<string, string> { ["retention.bytes"] = $"{nodes.HalfRateRetentionBytes}" },
        };
        var half = await ProduceAsync(roomy, rate, step).ConfigureAwait(false);
        if (peak.RecordsCount == 0 || half.RecordsCount == 0)
        {
            throw new LoadFailedException("a measurement ended before its first record: raise --duration-seconds");
        }

        var starts = await PartitionStarts.FindAsync(roomy, atEnd: false, cancellationToken).ConfigureAwait(false);
        var written = LocalLimit.WrittenMegabytesPerSecond(half) ?? half.MegabytesPerSecond * settings.NodesCount;
        Say($"[5/5] Writing the same {written:N0} MB/s to the disk alone.\n");

        // The nodes write segments out after they have acknowledged, and that must not count as the disk's latency.
        _ = PeakRemains.Settle(nodes.Folder);
        var alone = await witness(written, TimeSpan.FromSeconds(half.Measured.Seconds / 2)).ConfigureAwait(false);
        return peak with
        {
            WarmupRecordsCount = warm.RecordsCount + peak.WarmupRecordsCount,
            Local = new(
                nodes.Disk,
                LocalLimit.Of(peak, nodes.Disk, resources),
                new(rate, half.AcknowledgementLatency!, RunWarnings.FellBehind(half))
                {
                    DiskAlone = alone,
                    BeganOnBusyDisk = !isQuiet,
                    HadDeletions = starts.Any(start => start.Offset > 0),
                }),
        };

        async Task<LoadResult> ProduceAsync(LoadTarget topic, double? offered, LoadExtent amount)
        {
            var result = await new ProduceLoad(topic, produce with { RateRecordsPerSecond = offered }, amount)
                .RunAsync(cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            return result;
        }
    }

    private async Task<ResourceUse[]> AskNodesAsync(
        LoadTarget cluster, TimeSpan window, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(cluster.Client);
        var windowMs = (int)Math.Clamp(window.TotalMilliseconds, 1, int.MaxValue);
        try
        {
            var answers = await Task.WhenAll(Enumerable.Range(1, settings.NodesCount)
                .Select(id => admin.DescribeCapacityAsync(id, windowMs, cancellationToken))).ConfigureAwait(false);
            return [.. answers.SelectMany(answer => answer.Resources)];
        }
        catch (KafkaException e)
        {
            Say($"A node did not report its capacity, so the limit is judged without that: {e.Message}");
            return [];
        }
    }

    private void Say(string line) => target.Notes?.WriteLine(line);
}
