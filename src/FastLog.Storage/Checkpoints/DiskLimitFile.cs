using System.Globalization;
using FastLog.Platform.Sharing;

namespace FastLog.Storage;

/// <summary>
/// <c>fastlog-disk-limit</c>: the bytes and the requests that the device was seen to do in a second. It only saves the
/// next start from measuring again, so it may be deleted. Kafka and earlier releases pass it over.
/// </summary>
internal sealed class DiskLimitFile(IFileSystem files, string directory)
    : SideFile<DiskLimit>(files, Path.Combine(directory, Name))
{
    public const string Name = "fastlog-disk-limit";

    protected override DiskLimit Empty => default;

    protected override DiskLimit Parse(string text) =>
        CheckpointLines.Parse(FilePath, text, fieldsPerEntry: 2).ToList() is [[var bytes, var requests]]
            ? new(CheckpointLines.ParseNumber(FilePath, bytes), CheckpointLines.ParseNumber(FilePath, requests))
            : throw Damage("the file does not have exactly one entry");

    protected override string Format(DiskLimit content) => CheckpointLines.Format(
        [string.Create(CultureInfo.InvariantCulture, $"{content.Bytes:0} {content.Requests:0}")]);
}
