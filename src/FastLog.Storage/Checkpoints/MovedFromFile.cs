using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// moved-from: which directory of the node a log came from. A crash between the two renames that end a move leaves the
/// log in both, and this tells which one counts. FastLog's own; Kafka passes it over.
/// </summary>
internal sealed class MovedFromFile(IFileSystem files, string logDirectory)
    : SideFile<Guid?>(files, Path.Combine(logDirectory, Name))
{
    public const string Name = "moved-from";

    protected override Guid? Empty => null;

    protected override Guid? Parse(string text) => UuidText.TryParse(text.AsSpan().Trim(), out var id) ? id : null;

    protected override string Format(Guid? content) => UuidText.Format(content!.Value) + "\n";
}
