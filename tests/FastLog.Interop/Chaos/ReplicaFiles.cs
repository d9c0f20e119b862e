using FastLog.Interop.Wire;

namespace FastLog.Interop.Chaos;

/// <summary>What a node has of a partition, read from its files. They hold batches as the wire does.</summary>
internal static class ReplicaFiles
{
    /// <summary>All records, while the node runs or not.</summary>
    public static IReadOnlyList<WireRecord> Read(string dataPath, string topic, int partition)
    {
        var records = new List<WireRecord>();
        var folder = Path.Combine(dataPath, $"{topic}-{partition}");
        foreach (var segment in Directory.GetFiles(folder, "*.log").Order(StringComparer.Ordinal))
        {
            WireBatch.Decode(File.ReadAllBytes(segment), records);
        }

        return records;
    }

    /// <summary>The same; null while the files are damaged or gone.</summary>
    public static IReadOnlyList<WireRecord>? TryRead(string dataPath, string topic, int partition)
    {
        try
        {
            return Read(dataPath, topic, partition);
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            return null;
        }
    }
}
