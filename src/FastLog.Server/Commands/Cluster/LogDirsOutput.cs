using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary>Prints log directories: tables for people, JSON for programs.</summary>
internal static class LogDirsOutput
{
    /// <summary>Prints directories; each partition of them with <paramref name="withDetails"/> only.</summary>
    public static void Write(
        IReadOnlyList<LogDirectoryDescription> directories, bool withDetails, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(
            directories.Select(directory => ToDocument(directory, withDetails)).ToList(), isJson, WriteForPeople, writer);

    private static DirectoryDocument ToDocument(LogDirectoryDescription directory, bool withDetails) => new(
        directory.BrokerId,
        directory.Path,
        directory.ErrorCode switch
        {
            ErrorCode.None => "online",
            ErrorCode.KafkaStorageError => "offline",
            var error => error.Name(),
        },
        directory.TotalBytes,
        directory.UsableBytes,
        directory.Replicas.Count,
        directory.Replicas.Sum(replica => replica.SizeInBytes),
        withDetails
            ?
            [
                .. directory.Replicas
                    .OrderBy(replica => replica.Partition.Topic, StringComparer.Ordinal)
                    .ThenBy(replica => replica.Partition.Partition)
                    .Select(replica => new ReplicaDocument(
                        replica.Partition.Topic,
                        replica.Partition.Partition,
                        replica.SizeInBytes,
                        replica.OffsetLag,
                        replica.IsFuture,
                        TiersDocument.Of(replica.Tiers, replica.SizeInBytes))),
            ]
            : null,
        directory.Replicas.Any(replica => replica.Tiers is not null) ? SumUp(directory) : null,
        directory.Journal);

    // Replicas share what is in the store, so it is counted where the leader lies.
    private static LedTiersDocument SumUp(LogDirectoryDescription directory)
    {
        var led = directory.Replicas.Select(replica => replica.Tiers).OfType<ReplicaTiers>()
            .Where(tiers => tiers.UploadLag is not null).ToList();
        return new LedTiersDocument(
            led.Sum(tiers => tiers.RemoteBytes),
            led.Sum(tiers => tiers.UploadLag!.SizeInBytes),
            led.Select(tiers => tiers.UploadLag!.AgeMs).DefaultIfEmpty().Max());
    }

    private static void WriteForPeople(List<DirectoryDocument> directories, TextWriter writer)
    {
        var table = new TextTable()
            .Number("BROKER").Text("PATH").Text("STATE").Number("PARTITIONS").Number("SIZE").Number("DISK").Number("FREE");
        var hasTiers = directories.Exists(directory => directory.Tiers is not null);
        table = hasTiers ? table.Number("REMOTE").Text("UPLOAD LAG") : table;
        foreach (var directory in directories)
        {
            var (isOnline, tiers) = (directory.State == "online", directory.Tiers);
            table.Row(
            [
                directory.Broker,
                directory.Path,
                directory.State,
                isOnline ? directory.Partitions : null,
                isOnline ? ByteSize.Show(directory.SizeBytes) : null,
                ByteSize.Show(directory.TotalBytes),
                ByteSize.Show(directory.UsableBytes),
                .. hasTiers ? Remote(tiers?.RemoteBytes, tiers?.UploadLagBytes, tiers?.UploadLagMs) : [],
            ]);
        }

        table.WriteTo(writer);
        foreach (var (broker, journal) in directories.Select(one => (one.Broker, one.Journal))
            .DistinctBy(one => (one.Broker, one.Journal?.Path, one.Journal?.Problem is null)))
        {
            if (journal is not null)
            {
                var state = journal.Problem is { } problem
                    ? $"failed: {problem}"
                    : $"{ByteSize.Show(journal.UsableBytes)} of {ByteSize.Show(journal.TotalBytes)} free";
                writer.WriteLine(ShownText.Of($"Journal volume {journal.Path} of broker {broker}: {state}"));
            }
        }

        foreach (var directory in directories.Where(directory => directory.Replicas is { Count: > 0 }))
        {
            writer.WriteLine();
            writer.WriteLine($"{ShownText.Of(directory.Path)} of broker {directory.Broker}");
            WriteReplicas(directory.Replicas!, hasTiers, writer);
        }
    }

    private static void WriteReplicas(IReadOnlyList<ReplicaDocument> replicas, bool hasTiers, TextWriter writer)
    {
        var table = new TextTable().Text("TOPIC").Number("PARTITION").Number("SIZE").Number("LAG").Text("FUTURE");
        table = hasTiers ? table.Number("LOCAL START").Number("REMOTE").Text("UPLOAD LAG") : table;
        foreach (var replica in replicas)
        {
            var tiers = replica.Tiers;
            object?[] more = hasTiers
                ? [tiers?.LocalStartOffset, .. Remote(tiers?.RemoteBytes, tiers?.UploadLagBytes, tiers?.UploadLagMs)]
                : [];
            var size = ByteSize.Show(replica.SizeBytes);
            table.Row([replica.Topic, replica.Partition, size, replica.OffsetLag, replica.Future, .. more]);
        }

        table.WriteTo(writer, indent: "  ");
    }

    private static object?[] Remote(long? bytes, long? lagBytes, long? lagMs) =>
        [ByteSize.Show(bytes ?? -1), TiersDocument.ShowLag(lagBytes, lagMs)];

    // Sizes are -1 where the broker does not say; without --details there are no replicas.
    internal sealed record DirectoryDocument(
        int Broker,
        string Path,
        string State,
        long TotalBytes,
        long UsableBytes,
        int Partitions,
        long SizeBytes,
        IReadOnlyList<ReplicaDocument>? Replicas,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] LedTiersDocument? Tiers,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] JournalVolume? Journal);

    internal sealed record LedTiersDocument(long RemoteBytes, long UploadLagBytes, long UploadLagMs);

    internal sealed record ReplicaDocument(
        string Topic,
        int Partition,
        long SizeBytes,
        long OffsetLag,
        bool Future,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] TiersDocument? Tiers);
}
