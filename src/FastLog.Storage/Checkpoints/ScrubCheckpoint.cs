using System.Globalization;

namespace FastLog.Storage;

/// <summary><c>fastlog-scrub-checkpoint</c>: how far a broker's scrubbing is, and what is damaged.</summary>
/// <param name="BeganMs">When the last pass began, in ms since 1970; 0 when none has.</param>
/// <param name="Next">Where that pass goes on; null when it has ended.</param>
/// <param name="Damaged">An offset in each damaged range.</param>
public sealed record ScrubCheckpoint(
    long BeganMs,
    (TopicPartition Partition, long Offset)? Next,
    IReadOnlyList<(TopicPartition Partition, long Offset)> Damaged)
{
    public const string Name = "fastlog-scrub-checkpoint";

    /// <exception cref="CheckpointFormatException">The text is no such file.</exception>
    internal static ScrubCheckpoint Parse(string path, string text)
    {
        var lines = CheckpointLines.Parse(path, text, fieldsPerEntry: 4).ToLookup(
            fields => fields[0],
            fields => (
                Partition: new TopicPartition(fields[1], (int)CheckpointLines.ParseNumber(path, fields[2])),
                Offset: CheckpointLines.ParseNumber(path, fields[3])));
        return new ScrubCheckpoint(
            lines["began"].FirstOrDefault().Offset,
            lines["next"].Any() ? lines["next"].First() : null,
            [.. lines["damaged"]]);
    }

    internal string Format()
    {
        List<string> lines = [Line("began", (new TopicPartition("-", 0), BeganMs))];
        if (Next is { } next)
        {
            lines.Add(Line("next", next));
        }

        return CheckpointLines.Format([.. lines, .. Damaged.Select(place => Line("damaged", place))]);

        static string Line(string kind, (TopicPartition Partition, long Offset) place) => string.Create(
            CultureInfo.InvariantCulture, $"{kind} {place.Partition.Topic} {place.Partition.Partition} {place.Offset}");
    }
}
