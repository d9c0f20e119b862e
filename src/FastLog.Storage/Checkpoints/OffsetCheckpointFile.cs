using System.Globalization;

namespace FastLog.Storage;

/// <summary>One offset per partition of a directory: recovery points, log starts, high watermarks or ends of cleanings, one file each.</summary>
internal sealed class OffsetCheckpointFile(IFileSystem files, string path)
    : SideFile<Dictionary<TopicPartition, long>>(files, path)
{
    public const string RecoveryPoint = "recovery-point-offset-checkpoint";
    public const string LogStart = "log-start-offset-checkpoint";
    public const string UntieredStart = "untiered-start-offset-checkpoint";
    public const string Cleaner = "cleaner-offset-checkpoint";
    public const string Tombstone = "tombstone-offset-checkpoint";
    public const string JournaledEnd = "journal-offset-checkpoint";
    public const string CommittedEpoch = "committed-epoch-checkpoint";
    public const string HighWatermark = "replication-offset-checkpoint";

    protected override Dictionary<TopicPartition, long> Empty => [];

    protected override Dictionary<TopicPartition, long> Parse(string text)
    {
        Dictionary<TopicPartition, long> offsets = [];
        // Kafka makes it empty and fills it when its cleaner has finished something for the first time.
        if (text.Length == 0 && Path.GetFileName(FilePath) == Cleaner)
            return offsets;
        foreach (string[] fields in CheckpointLines.Parse(FilePath, text, fieldsPerEntry: 3))
        {
            long partition = CheckpointLines.ParseNumber(FilePath, fields[1]);
            long offset = CheckpointLines.ParseNumber(FilePath, fields[2]);
            if (partition is < 0 or > int.MaxValue || offset < 0)
                throw Damage($"{fields[0]} {partition} {offset} is out of range");
            if (!offsets.TryAdd(new TopicPartition(fields[0], (int)partition), offset))
                throw Damage($"{fields[0]} {partition} is listed twice");
        }
        return offsets;
    }

    protected override string Format(Dictionary<TopicPartition, long> content) => CheckpointLines.Format(
        [.. content.Select(log => string.Create(
            CultureInfo.InvariantCulture, $"{log.Key.Topic} {log.Key.Partition} {log.Value}"))]);
}
