using FastLog.Client;
using FastLog.Operations;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Views;

namespace FastLog.WebConsole.Browsing;

/// <summary>One line of a stream of records.</summary>
/// <param name="Records">What was found since the line before.</param>
/// <param name="Scanned">How many offsets have been read.</param>
/// <param name="Total">How many there are to read; null for a tail.</param>
/// <param name="Next">The cursor that goes on from here; null at the end.</param>
/// <param name="Skipped">Whether a tail leaves records out here, because they come too fast.</param>
/// <param name="Error">Why the stream ends early.</param>
/// <param name="Missing">The partitions or records that are left out, and why.</param>
internal sealed record ScanStep(
    IReadOnlyList<ShownRecord> Records,
    long Scanned = 0,
    long? Total = null,
    string? Next = null,
    bool Skipped = false,
    string? Error = null,
    IReadOnlyList<string>? Missing = null);

/// <summary>Answers a query for records step by step: a page, a search, a tail or a download.</summary>
internal sealed class RecordScan(
    Session session, RecordQuery query, TimeRange times, Func<ScanStep, Task> send, bool isDownload = false)
{
    private const int ProgressPeriodMs = 200;
    private const int TailPeriodMs = 1_000;
    private const int PartitionsPeriodMs = 2_000;
    private const int SearchMsMax = 60_000;
    private const int WindowOffsetsMin = 256;
    private const int WindowOffsetsMax = 1 << 20;
    private const int QuickWindowMs = 500;

    private static readonly TimeSpan PagePatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DownloadPatience = TimeSpan.FromSeconds(5);

    private readonly long _startedAtMs = Environment.TickCount64;
    private readonly RecordPicker _picker =
        new(query, times, session.Registry is { } registry ? new(registry) : null, isDownload);
    private readonly ConsumerOptions _options = session.Options with
    {
        IsolationLevel = query.Committed ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted,
    };

    private long _sentAtMs;

    // A download has no cursor to go on from, and ends with its limit or when the browser hangs up.
    private bool HasTime => isDownload || Environment.TickCount64 - _startedAtMs < SearchMsMax;

    private bool Filters => query.Searches() || times != default;

    public Task RunAsync(CancellationToken cancellationToken) => query.From == "tail" ? TailAsync(cancellationToken)
        : Filters && query.GoesBack() ? SearchBackAsync(cancellationToken)
        : PageAsync(cancellationToken);

    private async Task PageAsync(CancellationToken cancellationToken)
    {
        var searches = query.Searches() || isDownload;
        var goesBack = query.GoesBack();
        var (all, missing) = await FindRangesAsync(goesBack, cancellationToken);
        var ranges = searches ? all
            : goesBack ? await RecordRanges.NewestAsync(_options, all, query.Limit, cancellationToken)
            : await RecordRanges.OldestAsync(_options, all, query.Limit, cancellationToken);
        var total = (Filters ? all : ranges).Values.Sum(range => range.End - range.First);
        var positions = all.ToDictionary(range => range.Key, range => range.Value.First);
        var (left, scanned) = (query.Limit, 0L);
        await ReadAsync(ranges, searches);
        var searchesOn = !searches && Filters && left > 0;
        if (searchesOn)
        {
            // Some of the oldest records were outside the times. Others that are within them may lie anywhere behind.
            await ReadAsync(
                all.ToDictionary(range => range.Key, range => (positions[range.Key], range.Value.End)), isSearch: true);
        }

        await SendAsync(new([], scanned, total, left == 0 || searches || searchesOn ? Next() : null, Missing: missing));

        async Task ReadAsync(Dictionary<TopicAndPartition, (long First, long End)> part, bool isSearch)
        {
            await using var reader = new RangeReader(_options, part);
            var scannedBefore = scanned;
            positions = reader.Positions;
            while (left > 0 && !reader.IsDone && (HasTime || !isSearch))
            {
                var found = await _picker.PickAsync(reader, left, cancellationToken);
                (left, scanned) = (left - found.Count, scannedBefore + reader.OffsetsRead);
                if (IsWorthSending(found))
                {
                    await SendAsync(new(found, scanned, total, isSearch ? Next() : null, Missing: missing));
                }
            }
        }

        string? Next() => RecordQuery.CursorOf(
            from range in all
            let offset = goesBack ? ranges[range.Key].First : positions[range.Key]
            where goesBack ? offset > range.Value.First : offset < range.Value.End
            select (range.Key.Partition, offset));
    }

    private async Task SearchBackAsync(CancellationToken cancellationToken)
    {
        var (all, missing) = await FindRangesAsync(goesBack: true, cancellationToken);
        var total = all.Values.Sum(range => range.End - range.First);
        var search = new BackwardSearch(
            all.Select(range => (range.Key.Partition, range.Value.First, range.Value.End)), query.Limit);
        (_picker.OnRead, _picker.OnMatch) = (search.See, search.Add);
        var step = new ScanStep([], 0, total, RecordQuery.CursorOf(search.Cursor), Missing: missing);
        for (var size = WindowOffsetsMin; HasTime && search.NextWindows(size) is { Count: > 0 } windows;)
        {
            var startedAtMs = Environment.TickCount64;
            await using var reader = new RangeReader(_options, windows.ToDictionary(
                window => new TopicAndPartition(query.Topic, window.Partition), window => (window.First, window.End)));
            while (!reader.IsDone)
            {
                await _picker.PickAsync(reader, int.MaxValue, cancellationToken);
                if (IsWorthSending([]))
                {
                    await SendAsync(step with { Scanned = step.Scanned + reader.OffsetsRead });
                }
            }

            var found = search.Take();
            var next = RecordQuery.CursorOf(search.Cursor);
            step = step with { Scanned = step.Scanned + reader.OffsetsRead, Next = next };
            await SendAsync(step with { Records = found });
            // Large windows waste less of a fetch, and small ones show a match sooner.
            size = Environment.TickCount64 - startedAtMs < QuickWindowMs ? Math.Min(4 * size, WindowOffsetsMax) : size;
        }

        await SendAsync(step);
    }

    // Nobody reads more than a page a second. Beyond that the tail pauses and starts again at the end, so that watching
    // a busy topic does not cost the broker a whole consumer. When partitions come, it goes on where it was.
    private async Task TailAsync(CancellationToken cancellationToken)
    {
        Dictionary<int, long> positions = [];
        int? knownCount = null;
        while (true)
        {
            var (ranges, missing) = await FindRangesAsync(goesBack: false, cancellationToken);
            var count = ranges.Count + missing.Length;
            for (var added = knownCount ?? count; added < count; added++)
            {
                positions[added] = 0;
            }

            knownCount = count;
            await SendAsync(new([], Missing: missing));
            bool isTooFast;
            await using (var reader = new RangeReader(_options, ranges.ToDictionary(
                range => range.Key,
                range => (positions.GetValueOrDefault(range.Key.Partition, range.Value.First), range.Value.End))))
            {
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                var following = FollowAsync(reader, missing, stop.Token);
                var watching = WaitForPartitionsAsync(ranges.Count, stop.Token);
                await Task.WhenAny(following, watching);
                await stop.CancelAsync();
                await Task.WhenAll(following, watching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
                isTooFast = !following.IsCanceled;
                await (isTooFast ? following : Task.CompletedTask);
                foreach (var (partition, position) in reader.Positions)
                {
                    positions[partition.Partition] = position;
                }
            }

            if (isTooFast)
            {
                positions.Clear();
                await Task.Delay(TailPeriodMs, cancellationToken);
            }
        }
    }

    /// <summary>Sends new records until they come too fast.</summary>
    private async Task FollowAsync(RangeReader reader, string[] missing, CancellationToken cancellationToken)
    {
        for (var (count, sinceMs) = (0, 0L); count < query.Limit;)
        {
            var found = await _picker.PickAsync(reader, query.Limit, cancellationToken);
            if (Environment.TickCount64 - sinceMs >= TailPeriodMs)
            {
                (count, sinceMs) = (0, Environment.TickCount64);
            }

            count += found.Count;
            if (found.Count > 0)
            {
                await SendAsync(new(found, Skipped: count >= query.Limit, Missing: missing));
            }
        }
    }

    /// <summary>Returns when more partitions have a leader than the tail follows: new ones, or ones that are back.
    /// </summary>
    private async Task WaitForPartitionsAsync(int followedCount, CancellationToken cancellationToken)
    {
        for (var ledCount = 0; ledCount <= followedCount;)
        {
            await Task.Delay(query.Partition is null ? PartitionsPeriodMs : Timeout.Infinite, cancellationToken);
            var topic = await Optional.ReadAsync(
                token => session.Admin.DescribeTopicAsync(query.Topic, token), cancellationToken);
            ledCount = topic?.Partitions.Count(partition => partition.LeaderId >= 0) ?? 0;
        }
    }

    private async Task<(Dictionary<TopicAndPartition, (long First, long End)> Ranges, string[] Missing)>
        FindRangesAsync(bool goesBack, CancellationToken cancellationToken)
    {
        // A tail begins where the open transactions do, and waits for them.
        var isTail = query.From == "tail";
        var isolation = isTail ? _options.IsolationLevel : IsolationLevel.ReadUncommitted;
        var (ranges, survey) = await RecordRanges.FindAsync(
            session.Admin, query, times, isolation, goesBack, cancellationToken);
        if (ranges.Count == 0)
        {
            survey.RequireAll();
        }

        var open = isTail ? [] : await OpenTransaction.LimitAsync(
            session.Admin, _options, ranges, isDownload ? DownloadPatience : PagePatience, cancellationToken);
        var held = open.Where(one => one.HidesRecords).Select(one => one.Message);
        return (ranges, [.. survey.Missing.Select(partition => partition.Message!), .. held]);
    }

    private Task SendAsync(ScanStep step) =>
        send(_picker.Problem is { } problem ? step with { Missing = [.. step.Missing ?? [], problem] } : step);

    private bool IsWorthSending(List<ShownRecord> found)
    {
        var isDue = found.Count > 0 || Environment.TickCount64 - _sentAtMs >= ProgressPeriodMs;
        _sentAtMs = isDue ? Environment.TickCount64 : _sentAtMs;
        return isDue;
    }
}
