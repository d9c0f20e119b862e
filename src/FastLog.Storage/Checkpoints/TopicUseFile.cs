using System.Globalization;

namespace FastLog.Storage.Checkpoints;

/// <summary>When a topic was last written and read, in milliseconds since 1970; 0 if that is not known.</summary>
public readonly record struct TopicUse(long WrittenMs, long ReadMs)
{
    /// <summary>The later one of each time.</summary>
    public TopicUse Merge(TopicUse other) => new(Math.Max(WrittenMs, other.WrittenMs), Math.Max(ReadMs, other.ReadMs));
}

/// <summary><c>fastlog-topic-use</c>: a checkpoint file whose entries are a topic's id and its <see cref="TopicUse"/>.
/// </summary>
internal sealed class TopicUseFile(IFileSystem files, string directory)
    : SideFile<Dictionary<Guid, TopicUse>>(files, Path.Combine(directory, "fastlog-topic-use"))
{
    protected override Dictionary<Guid, TopicUse> Empty => [];

    protected override Dictionary<Guid, TopicUse> Parse(string text)
    {
        var uses = Empty;
        foreach (var fields in CheckpointLines.Parse(FilePath, text, fieldsPerEntry: 3))
        {
            var id = Guid.TryParse(fields[0], out var parsed) ? parsed : throw Damage("a line has no topic id");
            uses[id] = new(
                CheckpointLines.ParseNumber(FilePath, fields[1]), CheckpointLines.ParseNumber(FilePath, fields[2]));
        }

        return uses;
    }

    protected override string Format(Dictionary<Guid, TopicUse> content) => CheckpointLines.Format(
    [
        .. content.OrderBy(use => use.Key).Select(use =>
            string.Create(CultureInfo.InvariantCulture, $"{use.Key} {use.Value.WrittenMs} {use.Value.ReadMs}")),
    ]);
}
