using System.Text;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>partition.metadata: which topic (by id) a partition's directory belongs to.</summary>
internal sealed class PartitionMetadataFile(IFileSystem files, string logDirectory)
{
    public const string Name = "partition.metadata";

    private const string TopicIdKey = "topic_id:";

    public string Path { get; } = System.IO.Path.Combine(logDirectory, Name);

    public bool Exists => files.FileExists(Path);

    /// <summary>Null when the file is missing or was left without its line.</summary>
    public Guid? Read()
    {
        string? text = AtomicFile.ReadText(files, Path);
        if (text is null)
            return null;
        foreach (string line in text.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (!line.StartsWith(TopicIdKey, StringComparison.Ordinal))
                continue;
            return UuidText.TryParse(line.AsSpan(TopicIdKey.Length).Trim(), out Guid topicId)
                ? topicId
                : throw new CheckpointFormatException(Path, $"\"{line}\" holds no topic id");
        }
        return null;
    }

    public void Write(Guid topicId) => AtomicFile.WriteText(files, Path, TextOf(topicId));

    /// <summary>The same for a directory that counts for nothing before the caller has synced it.</summary>
    public void WriteUnsynced(Guid topicId) => UnsyncedFile.Write(files, Path, Encoding.UTF8.GetBytes(TextOf(topicId)));

    private static string TextOf(Guid topicId) => $"version: 0\n{TopicIdKey} {UuidText.Format(topicId)}\n";
}
