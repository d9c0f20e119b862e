using System.Globalization;
using System.Text;

namespace FastLog.Storage;

/// <summary>leader-epoch-checkpoint: the epoch table of one log.</summary>
internal sealed class LeaderEpochFile(IFileSystem files, string logDirectory)
{
    public const string Name = "leader-epoch-checkpoint";

    private const string StagedSuffix = ".staged" + AtomicFile.TemporarySuffix;

    private readonly string _path = Path.Combine(logDirectory, Name);

    public List<EpochEntry> Read()
    {
        List<EpochEntry> entries = [];
        string? text = AtomicFile.ReadText(files, _path);
        // Kafka makes the file with the log, and writes into it with the first record.
        if (text is null || (text.Length == 0 && !HasRecords()))
            return entries;
        foreach (string[] fields in CheckpointLines.Parse(_path, text, fieldsPerEntry: 2))
        {
            long epoch = CheckpointLines.ParseNumber(_path, fields[0]);
            long offset = CheckpointLines.ParseNumber(_path, fields[1]);
            if (epoch is < 0 or > int.MaxValue || offset < 0)
                throw new CheckpointFormatException(_path, $"{epoch} {offset} is out of range");
            entries.Add(new EpochEntry((int)epoch, offset));
        }
        return entries;
    }

    public void Write(IReadOnlyCollection<EpochEntry> entries) => AtomicFile.WriteText(files, _path, TextOf(entries));

    /// <summary>Writes beside the file. The caller syncs before <see cref="PlaceStaged"/>, and after.</summary>
    public void Stage(IReadOnlyCollection<EpochEntry> entries) =>
        UnsyncedFile.Write(files, _path + StagedSuffix, Encoding.UTF8.GetBytes(TextOf(entries)));

    public void PlaceStaged() => files.Rename(_path + StagedSuffix, _path);

    private static string TextOf(IReadOnlyCollection<EpochEntry> entries)
    {
        List<string> lines = new(entries.Count);
        foreach (EpochEntry entry in entries)
            lines.Add(string.Create(CultureInfo.InvariantCulture, $"{entry.Epoch} {entry.StartOffset}"));
        return CheckpointLines.Format(lines);
    }

    private bool HasRecords() => files.ListFiles(logDirectory).Any(name =>
        SegmentNames.TryParse(name, SegmentNames.Log, out _) && files.FileLength(Path.Combine(logDirectory, name)) > 0);
}
