using System.Globalization;
using System.Text;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Operations.Moves;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Demo;

/// <summary>Shows tiered storage: writes records, waits until they have left the disks, and reads them back.</summary>
internal static class TieredTour
{
    public const string Topic = "history";

    private const int RecordsCount = 50_000;
    private const int SegmentBytes = 1 << 20;
    private const string Filler = "a line of history that is too old to be worth a broker's disk, but may be read";

    private static readonly TopicAndPartition Partition = new(Topic, 0);
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PauseBetweenLooks = TimeSpan.FromMilliseconds(200);

    /// <summary>What a broker needs to use a directory as its store, and to take seconds where it takes minutes.
    /// </summary>
    public static string[] PropertiesOf(string store) =>
    [
        $"{TieringConfig.UrlKey}={new Uri(store).AbsoluteUri}",
        "remote.log.manager.task.interval.ms=1000",
    ];

    /// <summary>Runs it, and tells each step.</summary>
    /// <exception cref="IOException">It takes too long, or other records come back.</exception>
    public static async Task RunAsync(DemoCluster cluster, TextWriter writer, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(TimeMax);
        try
        {
            await ShowAsync(cluster, writer.WriteLine, deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException(
                $"topic {Topic} was not uploaded to the object store and read back within {TimeMax.TotalSeconds} s; "
                + "run it with --data DIR to keep the nodes' logs");
        }
    }

    private static async Task ShowAsync(DemoCluster cluster, Action<string> say, CancellationToken cancellationToken)
    {
        var servers = cluster.BootstrapServers;
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = servers });
        await CreateAsync(admin, cancellationToken).ConfigureAwait(false);
        say($"Topic {Topic} is tiered: it has segments of {ByteSize.Show(SegmentBytes)}, and keeps about that much "
            + "on a broker's disk.");
        say($"  The object store is the directory {cluster.Store}");
        var first = await WriteAsync(servers, cancellationToken).ConfigureAwait(false);
        say($"  Wrote offsets {first} to {first + RecordsCount - 1}. Waiting for their upload...");
        var (tiers, localBytes) = await WaitUntilMovedAsync(admin, first, cancellationToken).ConfigureAwait(false);
        say($"  The store has {tiers.RemoteSegmentsCount} segments, {ByteSize.Show(tiers.RemoteBytes)}. "
            + $"The leader's disk has {ByteSize.Show(localBytes)}, from offset {tiers.LocalStartOffset} on.");
        await ReadAsync(servers, first, cancellationToken).ConfigureAwait(false);
        say($"  Read all {RecordsCount} records back from offset {first}, "
            + $"{tiers.LocalStartOffset - first} of them from the store.");
    }

    private static async Task CreateAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var configs = new Dictionary<string, string>
        {
            ["remote.storage.enable"] = "true",
            ["segment.bytes"] = $"{SegmentBytes}",
            ["local.retention.bytes"] = $"{SegmentBytes}",
            ["file.delete.delay.ms"] = "0",
        };
        try
        {
            await admin.CreateTopicAsync(new(Topic, 1) { Configs = configs }, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAlreadyExists)
        {
            // The demo runs on data that was kept, and writes more.
        }
    }

    private static byte[] ValueOf(long number) =>
        Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{number}: {Filler}"));

    /// <returns>The offset of the first record.</returns>
    private static async Task<long> WriteAsync(string servers, CancellationToken cancellationToken)
    {
        await using var producer = new Producer(new ProducerOptions { BootstrapServers = servers });
        var reports = await Task.WhenAll(Enumerable.Range(0, RecordsCount).Select(number => producer.ProduceAsync(
                Topic, new ProducerRecord { Partition = 0, Value = ValueOf(number) }, cancellationToken)))
            .WaitAsync(cancellationToken).ConfigureAwait(false);
        return reports[0].Offset;
    }

    private static async Task<(ReplicaTiers Tiers, long LocalBytes)> WaitUntilMovedAsync(
        AdminClient admin, long firstOffset, CancellationToken cancellationToken)
    {
        while (true)
        {
            var topic = await admin.DescribeTopicAsync(Topic, cancellationToken).ConfigureAwait(false);
            var metadata = topic.Partitions[0];
            var sizes = await ReplicaSizes.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
            var localBytes = sizes.Of(Partition, metadata);
            if (sizes.TiersOf(Partition, metadata) is { UploadLag.SegmentsCount: 0 } tiers
                && tiers.LocalStartOffset > firstOffset && localBytes <= 3 * SegmentBytes)
            {
                return (tiers, localBytes);
            }

            await Task.Delay(PauseBetweenLooks, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task ReadAsync(string servers, long firstOffset, CancellationToken cancellationToken)
    {
        await using var consumer = new Consumer(new ConsumerOptions { BootstrapServers = servers });
        consumer.Assign(Partition, StartPosition.AtOffset(firstOffset));
        var count = 0;
        await foreach (var record in consumer.RecordsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (record.Value is not { } value || !value.Span.SequenceEqual(ValueOf(count)))
            {
                throw new IOException($"offset {record.Offset} of {Partition} is not the record that the demo wrote");
            }

            if (++count == RecordsCount)
            {
                return;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
    }
}
