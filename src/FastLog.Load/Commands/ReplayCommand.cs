using System.CommandLine;
using FastLog.Load.Payloads;
using FastLog.Load.Replay;

namespace FastLog.Load.Commands;

/// <summary><c>replay</c>: requests that are encoded once are sent again and again.</summary>
internal static class ReplayCommand
{
    private const int ConnectionsMax = 10_000;
    private const int GroupsMax = 100;

    // Every partition's copy of the batch stays in memory.
    private const long EncodedBytesMax = 1L << 30;
    private const int RecordOverheadBytesMax = 20;

    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        var command = new Command(
            "replay",
            "Send the same produce or fetch requests again and again. This takes so little CPU that the broker is the "
            + "limit. Bytes are those of whole batches.");
        var defaults = new ReplaySettings();
        var connections = command.Positive(
            "--connections", "Number of connections. Each leader gets at least one.", defaults.ConnectionsCount);
        var inFlight = command.Positive(
            "--in-flight-max", "Maximum requests in flight per connection.", defaults.InFlightMax);
        var fetchBytes = command.PositiveIfAny<int>(
            "--fetch-bytes",
            "Send fetches instead of produces. Each asks one partition for this many bytes from a random offset.",
            "BYTES");
        var requestPartitions = command.Positive(
            "--request-partitions",
            "Maximum partitions per produce request. Each gets one batch.",
            defaults.RequestPartitionsMax);
        var batchRecords = command.Positive("--batch-records", "Records per batch.", defaults.BatchRecords);
        var recordSize = command.Positive("--record-size-bytes", "The size of each value.", defaults.RecordSizeBytes);
        var idempotent = command.Value("--idempotent", "Make each connection an idempotent producer.", false);
        var groups = command.NotNegative(
            "--groups", "Read each new record this many times, each over four connections per leader.", 0);
        var payload = command.Payload();
        var compression = command.Compression();
        LoadOptions load = new(command, partitionsDefault: 1, hasFlushMessages: true);
        command.SetLoad(load, (parsed, cancellationToken) =>
        {
            var settings = new ReplaySettings
            {
                ConnectionsCount = parsed.GetValue(connections),
                InFlightMax = parsed.GetValue(inFlight),
                FetchBytesMax = parsed.GetValue(fetchBytes),
                RequestPartitionsMax = parsed.GetValue(requestPartitions),
                BatchRecords = parsed.GetValue(batchRecords),
                RecordSizeBytes = parsed.GetValue(recordSize),
                IsIdempotent = parsed.GetValue(idempotent),
                GroupsCount = parsed.GetValue(groups),
                Payload = parsed.GetValue(payload),
                Compression = parsed.GetValue(compression),
            };
            var target = load.TargetOf(parsed);
            target = settings.FetchBytesMax is null ? target : target with { PartitionsCount = 0 };
            return FaultOf(settings, target.PartitionsCount) is { } fault
                ? throw new UsageException(fault)
                : new ReplayLoad(target, settings, load.ExtentOf(parsed, null)).RunAsync(cancellationToken);
        });
        return command;
    }

    private static string? FaultOf(ReplaySettings settings, int partitionsCount)
    {
        var batchBytes = settings.BatchRecords * ((double)settings.RecordSizeBytes + RecordOverheadBytesMax);
        return settings.ConnectionsCount > ConnectionsMax ? $"--connections can be at most {ConnectionsMax}"
            : settings.GroupsCount > GroupsMax ? $"--groups can be at most {GroupsMax}"
            : settings.FetchBytesMax is not null && (settings.IsIdempotent || settings.GroupsCount > 0)
                ? "--fetch-bytes produces nothing, so it takes neither --idempotent nor --groups"
            : settings.RecordSizeBytes > RecordSizes.BytesMax
                ? $"--record-size-bytes can be at most {RecordSizes.BytesMax}"
            : batchBytes * partitionsCount > EncodedBytesMax
                ? "a batch for each partition takes more than 1 GiB: lower --batch-records or --partitions"
            : null;
    }
}
