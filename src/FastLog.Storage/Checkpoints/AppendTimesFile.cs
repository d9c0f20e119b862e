using System.Buffers.Text;
using System.Globalization;
using System.Text;
using FastLog.Records;
using FastLog.Storage.Producers;

namespace FastLog.Storage.Checkpoints;

/// <summary>
/// <c>fastlog-append-times</c>: a version, the time of writing, a line for each log with its folder, its topic's id and
/// its <see cref="AppendTimes"/> in Base64, and a CRC-32C of all that.
/// </summary>
internal sealed class AppendTimesFile(IFileSystem files, string directory)
    : SideFile<AppendTimesFile.Content>(files, Path.Combine(directory, Name))
{
    public const string Name = "fastlog-append-times";

    private const string Version = "1";

    protected override Content Empty => new(WrittenMs: 0, []);

    protected override Content Parse(string text)
    {
        if (text.Split('\n') is not [Version, var time, .. var lines, var crc, ""]
            || crc != CrcOf(text[..^(crc.Length + 1)])
            || !long.TryParse(time, CultureInfo.InvariantCulture, out var writtenMs))
        {
            throw Damage($"the file is not of version {Version}, or its checksum is wrong");
        }

        var logs = Empty.Logs;
        foreach (var line in lines)
        {
            if (line.Split(' ') is not [var folder, var id, var encoded]
                || !TopicPartition.TryParse(folder, out var partition)
                || !Guid.TryParse(id, out var topicId)
                || !Base64.IsValid(encoded)
                || AppendTimes.Decode(Convert.FromBase64String(encoded), nowMs: 0) is not { } times)
            {
                throw Damage("a line does not have a partition, a topic id and times");
            }

            logs[partition] = (topicId, times);
        }

        return new(writtenMs, logs);
    }

    protected override string Format(Content content)
    {
        var lines = content.Logs.Select(log =>
            $"{log.Key} {log.Value.TopicId} {Convert.ToBase64String(log.Value.Times.Encode(nowMs: 0))}\n");
        var text = $"{Version}\n{content.WrittenMs}\n{string.Concat(lines.Order(StringComparer.Ordinal))}";
        return $"{text}{CrcOf(text)}\n";
    }

    private static string CrcOf(string text) => $"{Crc32C.Compute(Encoding.UTF8.GetBytes(text)):x8}";

    internal sealed record Content(long WrittenMs, Dictionary<TopicPartition, (Guid TopicId, AppendTimes Times)> Logs);
}
