using FastLog.Interop.Cluster;
using FastLog.Interop.Wire;
using FastLog.Records;

namespace FastLog.Interop.Chaos;

/// <summary>What a node has of a partition, read from its files. They hold batches as the wire does.</summary>
internal static class ReplicaFiles
{
    /// <summary>The paths of its segments, the oldest first.</summary>
    public static string[] Segments(ClusterNode node, string topic, int partition)
    {
        var folder = $"{topic}-{partition}";
        var segments = Directory.GetFiles(Path.Combine(node.DirectoryOf(folder), folder), "*.log");
        return [.. segments.Order(StringComparer.Ordinal)];
    }

    /// <summary>All records, while the node runs or not.</summary>
    public static IReadOnlyList<WireRecord> Read(ClusterNode node, string topic, int partition)
    {
        var records = new List<WireRecord>();
        var segments = Segments(node, topic, partition);
        foreach (var segment in segments)
        {
            var bytes = File.ReadAllBytes(segment);
            WireBatch.Decode(segment == segments[^1] ? WithoutPadding(bytes) : bytes, records);
        }

        return records;
    }

    /// <summary>The same; null while the files are damaged or gone.</summary>
    public static IReadOnlyList<WireRecord>? TryRead(ClusterNode node, string topic, int partition)
    {
        try
        {
            return Read(node, topic, partition);
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            return null;
        }
    }

    // The newest segment of a busy log may end in the zeros that filled the last block of a write.
    private static ReadOnlySpan<byte> WithoutPadding(ReadOnlySpan<byte> segment)
    {
        var rest = segment;
        while (RecordBatchHeader.TryRead(rest, out var header)
            && header.BatchLength > 0 && header.TotalSizeInBytes <= rest.Length)
        {
            rest = rest[(int)header.TotalSizeInBytes..];
        }

        return rest.ContainsAnyExcept((byte)0) ? segment : segment[..^rest.Length];
    }
}
