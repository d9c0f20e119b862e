using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// <c>segments-checkpoint</c>: the sizes of one log's segments, and the checksums of their transaction indexes. Offsets
/// cannot show what a compacted log lacks, and nothing else vouches for such an index. The file may lack the newest
/// segments, and is deleted before an older one changes. Used under the log's shape lock.
/// </summary>
public sealed class SegmentList(SegmentStore store)
{
    public const string Name = "segments-checkpoint";

    private const long NoSize = -1;

    private string? _written;

    private SideFile File => new(store.Files, Path.Combine(store.Directory, Name));

    /// <summary>The segments by their base offsets; none when the file is damaged.</summary>
    /// <param name="cleanedOffset">How far the log is compacted. If the file says otherwise, a broker that does not
    /// know it has compacted since, and the sizes are left out.</param>
    public Dictionary<long, Entry> Read(long cleanedOffset)
    {
        Dictionary<long, Entry> entries = [];
        try
        {
            var file = File;
            _written = file.ReadText();
            foreach (var fields in CheckpointLines.Parse(file.FilePath, _written ?? "", fieldsPerEntry: 4))
            {
                var numbers = Array.ConvertAll(fields, field => CheckpointLines.ParseNumber(file.FilePath, field));
                var hasSize = numbers[1] != NoSize && numbers[3] == cleanedOffset;
                entries[numbers[0]] = new Entry(hasSize ? numbers[1] : null, numbers[2]);
            }
        }
        catch (Exception damage) when (SideFile.IsDamage(damage))
        {
            store.Logger.LogWarning("{Problem}. The broker continues without the file", damage.Message);
            entries.Clear();
        }

        return entries;
    }

    /// <summary>Writes if the file says otherwise. A full disk keeps the one before, which is still true.</summary>
    public void TryWrite(ImmutableArray<LogSegment> segments, long cleanedOffset)
    {
        List<string> lines = [];
        foreach (var segment in segments)
        {
            var size = segment.IsSealedAndSynced && segment != segments[^1] ? segment.SizeInBytes : NoSize;
            var checksum = segment.Transactions.Checksum;
            if (size != NoSize || checksum != 0)
            {
                lines.Add(string.Create(
                    CultureInfo.InvariantCulture, $"{segment.BaseOffset} {size} {checksum} {cleanedOffset}"));
            }
        }

        var text = CheckpointLines.Format(lines);
        if (text == _written || (lines.Count == 0 && _written is null))
        {
            return;
        }

        try
        {
            File.WriteText(text);
            _written = text;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            _written = null;
        }
    }

    /// <summary>A segment is about to be cut or replaced.</summary>
    public void Delete()
    {
        _written = null;
        if (File.Exists)
        {
            File.Delete();
        }
    }

    /// <summary>One segment.</summary>
    /// <param name="SizeInBytes">Its size; null while that may change.</param>
    /// <param name="TransactionsChecksum">The checksum of its transaction index.</param>
    public readonly record struct Entry(long? SizeInBytes, long TransactionsChecksum);
}
