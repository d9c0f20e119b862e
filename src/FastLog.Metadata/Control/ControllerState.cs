using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Metadata.Control;

/// <summary>
/// What the controller decides: a request and the image go in, records and answers come out. It keeps no state of its
/// own (the image is the state) and knows no clock, disk, lock or random source: new ids are handed to it.
/// Decisions are made one at a time, each on the image that holds all records before it.
/// </summary>
public sealed partial class ControllerState
{
    /// <summary>
    /// Partitions that one request may make: as in Kafka, so that its records always fit one atomic batch.
    /// </summary>
    public const int PartitionsPerRequestMax = 10_000;

    private readonly ControllerOptions _options;
    private readonly Func<Guid> _newId;

    /// <summary>Sets what decisions depend on besides the image.</summary>
    /// <param name="options">Defaults and checks.</param>
    /// <param name="newId">Gives an id never given before, for a topic or an ACL.</param>
    public ControllerState(ControllerOptions options, Func<Guid> newId)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(newId);
        Invariant.Check(options.NumPartitions > 0, "num.partitions is 1 or more");
        _options = options;
        _newId = newId;
    }

    /// <summary>What decisions depend on besides the image.</summary>
    internal ControllerOptions Options => _options;

    /// <summary>Names or ids that stand more than once in a request; such items are refused, each once.</summary>
    private static HashSet<T> FindDuplicates<T>(IEnumerable<T> names)
    {
        var seen = new HashSet<T>();
        return [.. names.Where(name => !seen.Add(name))];
    }

    private static void AddPartitionRecords(
        List<MetadataRecord> records,
        MetadataImage image,
        DirectoryPlacement directories,
        Guid topicId,
        int firstIndex,
        int[][] replicas,
        int leaderEpoch = 0)
    {
        for (var i = 0; i < replicas.Length; i++)
        {
            var partition = NewPartition(image, directories, replicas[i], leaderEpoch);
            PartitionRecord record = PartitionRecords.ToRecord(topicId, firstIndex + i, partition);
            records.Add(RecordVersions.Versioned(record));
        }
    }

    private static PartitionImage NewPartition(
        MetadataImage image, DirectoryPlacement directories, int[] replicas, int leaderEpoch)
    {
        var isr = Array.FindAll(replicas, id => image.FindBroker(id) is { IsActive: true });
        Invariant.Check(isr.Length > 0, "a new partition has a live replica");
        return new PartitionImage
        {
            Replicas = replicas,
            Isr = isr,
            Leader = isr[0],
            LeaderEpoch = leaderEpoch,
            PartitionEpoch = 0,
            Directories = Array.ConvertAll(replicas, directories.Place),
        };
    }
}
