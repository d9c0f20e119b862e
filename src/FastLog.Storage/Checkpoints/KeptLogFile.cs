using System.Globalization;
using System.Text;
using FastLog.Records;

namespace FastLog.Storage.Checkpoints;

/// <summary><c>fastlog-kept</c>: the version, the values of a <see cref="KeptLog"/> in their order, and a CRC-32C of
/// all that, each on a line of its own.</summary>
internal sealed class KeptLogFile(IFileSystem files, string logDirectory)
    : SideFile<KeptLog?>(files, Path.Combine(logDirectory, Name))
{
    public const string Name = "fastlog-kept";

    private const string Version = "1";
    private const int NumbersCount = 10;

    protected override KeptLog? Empty => null;

    protected override KeptLog? Parse(string text)
    {
        if (text.Split('\n') is not [Version, var folder, var id, .. { Length: NumbersCount } numbers, var crc, ""]
            || text != WithCrc(text[..^(crc.Length + 1)])
            || !UuidText.TryParse(id, out var topicId))
        {
            throw Damage("the file is damaged, or has a later version");
        }

        var n = Array.ConvertAll(numbers, number => long.Parse(number, CultureInfo.InvariantCulture));
        return new(folder, topicId, (int)n[0], (CopyTrust)n[1], n[2], (int)n[3], n[4], n[5], n[6], n[7], n[8], n[9]);
    }

    protected override string Format(KeptLog? content)
    {
        var log = content!;
        long[] numbers =
        [
            log.Index, (int)log.Trust, log.SizeInBytes, log.LastEpoch, log.StartOffset, log.EndOffset,
            log.HighWatermark, log.CleanedOffset, log.TombstonesGoneBelow, log.UntieredStart,
        ];
        var lines = numbers.Select(number => number.ToString(CultureInfo.InvariantCulture));
        return WithCrc($"{Version}\n{log.Folder}\n{UuidText.Format(log.TopicId)}\n{string.Join('\n', lines)}\n");
    }

    private static string WithCrc(string lines) => $"{lines}{Crc32C.Compute(Encoding.UTF8.GetBytes(lines)):x8}\n";
}
