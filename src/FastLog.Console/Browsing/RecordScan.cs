using System.Text;
using FastLog.Client;
using FastLog.Records;
using FastLog.WebConsole.Sessions;

namespace FastLog.WebConsole.Browsing;

/// <summary>One line of a stream of records.</summary>
/// <param name="Records">What was found since the line before.</param>
/// <param name="Scanned">How many offsets have been read.</param>
/// <param name="Total">How many there are to read; null for a tail.</param>
/// <param name="Next">The cursor that goes on from here; null at the end.</param>
/// <param name="Skipped">Whether a tail leaves records out here, because they come too fast.</param>
/// <param name="Error">Why the stream ends early.</param>
/// <param name="Missing">The partitions that are left out, and why.</param>
internal sealed record ScanStep(
    IReadOnlyList<ShownRecord> Records,
    long Scanned = 0,
    long? Total = null,
    string? Next = null,
    bool Skipped = false,
    string? Error = null,
    IReadOnlyList<string>? Missing = null);

/// <summary>Answers a query for records step by step: a page, a search or a tail.</summary>
internal sealed class RecordScan(Session session, RecordQuery query, Func<ScanStep, Task> send)
{
    private const int ProgressPeriodMs = 200;
    private const int TailPeriodMs = 1_000;

    private readonly byte[] _search = Encoding.UTF8.GetBytes(query.Search ?? "");
    private readonly ConsumerOptions _options = session.Options with
    {
        IsolationLevel = query.Committed ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted,
    };

    public Task RunAsync(CancellationToken cancellationToken) =>
        query.From == "tail" ? TailAsync(cancellationToken) : PageAsync(cancellationToken);

    private async Task PageAsync(CancellationToken cancellationToken)
    {
        var searches = _search.Length > 0;
        var goesBack = query.From == "newest" && !searches;
        var (all, missing) = await FindRangesAsync(goesBack, cancellationToken);
        var ranges = searches ? all
            : goesBack ? await RecordRanges.NewestAsync(_options, all, query.Limit, cancellationToken)
            : await RecordRanges.OldestAsync(_options, all, query.Limit, cancellationToken);
        var total = ranges.Values.Sum(range => range.End - range.First);
        await using var reader = new RangeReader(_options, ranges);
        var left = query.Limit;
        for (var sentAtMs = 0L; left > 0 && !reader.IsDone;)
        {
            var found = await FindAsync(reader, left, cancellationToken);
            left -= found.Count;
            if (found.Count > 0 || Environment.TickCount64 - sentAtMs >= ProgressPeriodMs)
            {
                await send(new(found, reader.OffsetsRead, total, searches ? Next() : null, Missing: missing));
                sentAtMs = Environment.TickCount64;
            }
        }

        await send(new([], reader.OffsetsRead, total, left == 0 ? Next() : null, Missing: missing));

        string? Next() => RecordQuery.CursorOf(
            from range in all
            let offset = goesBack ? ranges[range.Key].First : reader.Positions[range.Key]
            where goesBack ? offset > range.Value.First : offset < range.Value.End
            select (range.Key.Partition, offset));
    }

    // Nobody reads more than a page a second. Beyond that the tail pauses and starts again at the end, so that watching
    // a busy topic does not cost the broker a whole consumer.
    private async Task TailAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var (ranges, missing) = await FindRangesAsync(goesBack: false, cancellationToken);
            await send(new([], Missing: missing));
            await using (var reader = new RangeReader(_options, ranges))
            {
                for (var (count, sinceMs) = (0, 0L); count < query.Limit;)
                {
                    var found = await FindAsync(reader, query.Limit, cancellationToken);
                    if (Environment.TickCount64 - sinceMs >= TailPeriodMs)
                    {
                        (count, sinceMs) = (0, Environment.TickCount64);
                    }

                    count += found.Count;
                    if (found.Count > 0)
                    {
                        await send(new(found, Skipped: count >= query.Limit, Missing: missing));
                    }
                }
            }

            await Task.Delay(TailPeriodMs, cancellationToken);
        }
    }

    private async Task<(Dictionary<TopicAndPartition, (long First, long End)> Ranges, string[] Missing)>
        FindRangesAsync(bool goesBack, CancellationToken cancellationToken)
    {
        var (ranges, survey) = await RecordRanges.FindAsync(
            session.Admin, query, _options.IsolationLevel, goesBack, cancellationToken);
        if (ranges.Count == 0)
        {
            survey.RequireAll();
        }

        return (ranges, [.. survey.Missing.Select(partition => partition.Message!)]);
    }

    private async Task<List<ShownRecord>> FindAsync(RangeReader reader, int count, CancellationToken cancellationToken)
    {
        List<ShownRecord> found = [];
        await reader.ReadAsync(
            (partition, record) =>
            {
                if (_search.Length == 0 || Matches(record))
                {
                    found.Add(ShownRecord.Of(partition.Partition, record));
                }

                return found.Count < count;
            },
            cancellationToken);
        return found;
    }

    private bool Matches(in RecordView record)
    {
        foreach (var header in record.Headers)
        {
            if (Matches("header", header.Key) || Matches("header", header.Value))
            {
                return true;
            }
        }

        return Matches("key", record.Key) || Matches("value", record.Value);
    }

    private bool Matches(string part, ReadOnlySpan<byte> bytes) =>
        (query.In == "any" || query.In == part) && bytes.IndexOf(_search) >= 0;
}
