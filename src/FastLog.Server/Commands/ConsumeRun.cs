using FastLog.Client;
using FastLog.Operations;
using FastLog.Protocol;
using FastLog.Server.Commands.Topics;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Commands;

/// <summary>One run of <c>fastlog consume</c>.</summary>
internal sealed class ConsumeRun(ConsumerOptions options)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TransactionPatience = TimeSpan.FromSeconds(5);

    /// <summary>The partitions that the pattern has led to so far.</summary>
    private readonly HashSet<TopicAndPartition> _matched = [];

    /// <summary>Partitions that are not read to the end as of the start, with that end.</summary>
    private readonly Dictionary<TopicAndPartition, long> _ends = [];

    /// <summary>Partitions that are left out, since their leaders did not say where they end.</summary>
    private readonly List<PartitionOutcome> _missing = [];

    /// <summary>Transactions that keep other records from being read.</summary>
    private readonly List<OpenTransaction> _obstacles = [];

    /// <summary>Where each partition that is read to an end goes on.</summary>
    private readonly Dictionary<TopicAndPartition, long> _nextOffsets = [];

    /// <summary>The offsets that were deleted before their turn came, in words.</summary>
    private readonly List<string> _deleted = [];

    private long _offsetsCount;
    private long _offsetsRead;

    public required string Topic { get; init; }

    /// <summary>Chooses the topics in place of <see cref="Topic"/>, or null.</summary>
    public TopicPattern? Pattern { get; init; }

    public required StartPosition From { get; init; }

    /// <summary>Start so many offsets before the end of each partition, in place of <see cref="From"/>.</summary>
    public long? OffsetsBeforeEnd { get; init; }

    /// <summary>Where to stop, if that is before the end.</summary>
    public StartPosition? Until { get; init; }

    /// <summary>Whether a partition ends at its first record that is too new for <see cref="Until"/>.</summary>
    public bool StopsEarly { get; init; }

    /// <summary>Start at the last so many records of all partitions together, in place of <see cref="From"/>.</summary>
    public long? Last { get; init; }

    public long CountMax { get; init; } = long.MaxValue;

    public IReadOnlyCollection<int> Partitions { get; init; } = [];

    public bool Follow { get; init; }

    /// <summary>Whether the log is read to its end for records of an earlier time.</summary>
    public bool Searches => Until?.TimestampMs is not null && !StopsEarly;

    /// <summary>How many offsets there are to read; may be asked for by any thread.</summary>
    public long OffsetsCount => Interlocked.Read(ref _offsetsCount);

    /// <summary>How many of them were read; may be asked for by any thread.</summary>
    public long OffsetsRead => Interlocked.Read(ref _offsetsRead);

    private TimeRange Times => new(From.TimestampMs, Until?.TimestampMs);

    /// <summary>Prints until there is nothing more to print, or until cancelled.</summary>
    /// <exception cref="KafkaException">A partition could not be read to its end; the others were.</exception>
    public async Task RunAsync(RecordPrinter printer, CancellationToken cancellationToken)
    {
        // Who reads up to an end does not mean that of another topic.
        await using var consumer = new Consumer(options with { FollowsRecreatedTopics = Follow });
        await using var admin = new AdminClient(options);
        await AssignAsync(consumer, admin, cancellationToken).ConfigureAwait(false);
        try
        {
            await (Follow && Pattern is not null
                ? FollowPatternAsync(consumer, admin, printer, cancellationToken)
                : PrintAsync(consumer, printer, cancellationToken)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // What was read so far is printed.
        }
        catch (KafkaException)
        {
            PrintFetched(consumer, printer);
            printer.Flush();
            throw;
        }

        printer.Flush();
        if (_deleted.Count > 0)
        {
            throw new KafkaException(
                ErrorCode.OffsetOutOfRange,
                $"not all records were read: {string.Join(", ", _deleted)} were deleted meanwhile, for example by "
                + "retention");
        }

        if (printer.Count < CountMax && !cancellationToken.IsCancellationRequested)
        {
            RequireComplete();
        }
    }

    private void RequireComplete()
    {
        if (_missing.Count > 0)
        {
            throw new KafkaException(
                _missing[0].ErrorCode,
                $"not all partitions were read: skipped {string.Join(", ", _missing.Select(item => item.Partition))}");
        }

        if (_obstacles.Count > 0)
        {
            throw new KafkaException(
                ErrorCode.UnstableOffsetCommit,
                "not all records were read: open transactions hold back "
                + $"{string.Join(", ", _obstacles.Select(item => item.Partition))}; try again when they have ended "
                + "('fastlog transaction list --state Ongoing'), or wait for them with --follow");
        }
    }

    // Times in milliseconds have 13 digits from 2001 to 2286.
    private static bool LooksLikeTime(long? offset) => offset is >= 1_000_000_000_000 and < 10_000_000_000_000;

    private void CountRead(long offsetsCount) => Interlocked.Add(ref _offsetsRead, Math.Max(0, offsetsCount));

    private bool IsDone(RecordPrinter printer) => printer.Count >= CountMax || (!Follow && _ends.Count == 0);

    private async Task PrintAsync(Consumer consumer, RecordPrinter printer, CancellationToken cancellationToken)
    {
        while (!IsDone(printer))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!consumer.TryRead(out var fetched))
            {
                printer.Flush();
                fetched = await consumer.ReadAsync(cancellationToken).ConfigureAwait(false);
            }

            using (fetched)
            {
                Print(fetched, printer);
            }
        }
    }

    /// <summary>Prints, and looks now and then for new partitions that match. All their records are new.</summary>
    private async Task FollowPatternAsync(
        Consumer consumer, AdminClient admin, RecordPrinter printer, CancellationToken cancellationToken)
    {
        while (!IsDone(printer))
        {
            using var period = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            period.CancelAfter(LookPeriod);
            try
            {
                await PrintAsync(consumer, printer, period.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                try
                {
                    (await NewMatchesAsync(admin, cancellationToken).ConfigureAwait(false))
                        .ForEach(partition => consumer.Assign(partition, StartPosition.Earliest));
                }
                catch (KafkaException e) when (e.IsRetriable)
                {
                    // The consumer says that brokers are away, and waits for them.
                }
            }
        }
    }

    private async Task<List<TopicAndPartition>> NewMatchesAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var topics = await Pattern!.FindAsync(admin, withInternal: false, cancellationToken).ConfigureAwait(false);
        var partitions = topics.SelectMany(
            topic => topic.Partitions, (topic, partition) => new TopicAndPartition(topic.Name, partition.Index));
        return [.. partitions.Where(IsWanted).Where(_matched.Add)];
    }

    private bool IsWanted(TopicAndPartition partition) =>
        Partitions.Count == 0 || Partitions.Contains(partition.Partition);

    private async Task<List<TopicAndPartition>> PartitionsOfTopicAsync(
        Consumer consumer, CancellationToken cancellationToken)
    {
        var all = await consumer.PartitionsOfAsync(Topic, cancellationToken).ConfigureAwait(false);
        var missing = Partitions.Except(all.Select(partition => partition.Partition)).ToList();
        if (missing.Count > 0)
        {
            throw new KafkaException(
                ErrorCode.UnknownTopicOrPartition,
                $"topic {Topic} has {Plural.Partitions(all.Count)}, so partition {missing[0]} does not exist");
        }

        return [.. all.Where(IsWanted)];
    }

    private async Task AssignAsync(Consumer consumer, AdminClient admin, CancellationToken cancellationToken)
    {
        var wanted = await (Pattern is null
            ? PartitionsOfTopicAsync(consumer, cancellationToken)
            : NewMatchesAsync(admin, cancellationToken)).ConfigureAwait(false);
        if (Pattern is not null && wanted.Count == 0)
        {
            if (!Follow)
            {
                throw new KafkaException(ErrorCode.UnknownTopicOrPartition, $"no topic matches {Pattern.Text}");
            }

            options.Logger.LogWarning("no topic matches {Pattern}: waiting for one", Pattern.Text);
            return;
        }

        var starts = Follow && Last is null && OffsetsBeforeEnd is null
            ? wanted.ToDictionary(partition => partition, _ => From)
            : await BoundAsync(admin, wanted, cancellationToken).ConfigureAwait(false);
        foreach (var (partition, start) in starts)
        {
            consumer.Assign(partition, start);
        }
    }

    /// <summary>Looks where each partition starts and ends now; those with nothing in between are left out, unless what comes
    /// is wanted too.</summary>
    private async Task<Dictionary<TopicAndPartition, StartPosition>> BoundAsync(
        AdminClient admin, List<TopicAndPartition> wanted, CancellationToken cancellationToken)
    {
        var beganAt = StartPosition.AtTimestamp(options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds());
        // Who follows waits for open transactions anyway, and so counts back from where they begin.
        var survey = new OffsetSurvey(admin, wanted, Follow ? options.IsolationLevel : IsolationLevel.ReadUncommitted);
        var ranges = await RangesAsync(survey, cancellationToken).ConfigureAwait(false);
        foreach (var open in await OpenTransaction
            .LimitAsync(admin, options, ranges, TransactionPatience, cancellationToken).ConfigureAwait(false))
        {
            options.Logger.LogWarning("{Reason}", open.Message);
            if (open.HidesRecords)
            {
                _obstacles.Add(open);
            }
        }

        Interlocked.Exchange(ref _offsetsCount, ranges.Values.Sum(range => Math.Max(0, range.End - range.First)));
        var lasts = Last is { } last
            ? await LastRecords.FindWithinAsync(options, ranges, last, Times, CountRead, cancellationToken)
                .ConfigureAwait(false)
            : null;
        // The search for the last records is over, and the progress starts anew with what is printed.
        Interlocked.Exchange(ref _offsetsRead, 0);
        Interlocked.Exchange(ref _offsetsCount, 0);
        Dictionary<TopicAndPartition, StartPosition> starts = [];
        foreach (var (partition, (first, end)) in ranges)
        {
            var start = OffsetsBeforeEnd is { } count ? Math.Max(first, end - count) : lasts?[partition] ?? first;
            if (Follow || start < end)
            {
                (_ends[partition], _nextOffsets[partition]) = (end, start);
                // The consumer says so if an offset that was asked for is no longer in the log.
                starts[partition] = StartPosition.AtOffset(From.Offset ?? start);
                Interlocked.Add(ref _offsetsCount, end - start);
            }
        }

        foreach (var missing in survey.Missing)
        {
            if (Follow)
            {
                starts[missing.Partition] = beganAt;
            }
            else
            {
                options.Logger.LogWarning("{Reason}", missing.Message);
                _missing.Add(missing);
            }
        }

        return starts;
    }

    /// <summary>The offsets between <see cref="From"/> and <see cref="Until"/> in each partition.</summary>
    private async Task<Dictionary<TopicAndPartition, (long First, long End)>> RangesAsync(
        OffsetSurvey survey, CancellationToken cancellationToken)
    {
        var ends = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        var firsts = await survey.AskAsync(StartPosition.Earliest, cancellationToken).ConfigureAwait(false);
        var highestEnd = ends.Values.DefaultIfEmpty().Max();
        long?[] given = [From.Offset, Until?.Offset];
        if (given.FirstOrDefault(one => one > highestEnd && LooksLikeTime(one)) is { } ms)
        {
            throw new FormatException($"offset {ms} is beyond the end of every partition; for a time, write s@{ms}");
        }

        if (Until is { } until && !Searches)
        {
            foreach (var (partition, found) in await survey.AskAsync(until, cancellationToken).ConfigureAwait(false))
            {
                // No record that late leaves the end where it is.
                ends[partition] = Math.Min(ends[partition], until.Offset ?? (found < 0 ? long.MaxValue : found));
            }
        }

        var asked = OffsetsBeforeEnd is null
            ? await survey.AskAsync(From, cancellationToken).ConfigureAwait(false)
            : firsts;
        return survey.Available.ToDictionary(partition => partition, partition =>
        {
            // No record that late means the end; an offset before the first record means the first.
            var start = From.Offset ?? (asked[partition] < 0 ? ends[partition] : asked[partition]);
            return (Math.Max(start, firsts[partition]), ends[partition]);
        });
    }

    /// <summary>An error comes before the records that were fetched by then.</summary>
    private void PrintFetched(Consumer consumer, RecordPrinter printer)
    {
        try
        {
            while (!IsDone(printer) && consumer.TryRead(out var fetched))
            {
                using (fetched)
                {
                    Print(fetched, printer);
                }
            }
        }
        catch (KafkaException)
        {
            // The first error is the one that is told.
        }
    }

    private void Print(FetchedRecords fetched, RecordPrinter printer)
    {
        var partition = new TopicAndPartition(fetched.Topic, fetched.Partition);
        var end = Follow ? long.MaxValue : _ends.GetValueOrDefault(partition, 0);
        var (times, printedBefore) = (Times, printer.Count);

        // Fetches follow each other without a gap, also in a compacted log, unless the consumer had to be reset.
        if (!Follow && _nextOffsets[partition] is var next && Math.Min(fetched.WantedOffset, end) is var gapEnd
            && gapEnd > next)
        {
            _deleted.Add($"offsets {next} to {gapEnd - 1} of {partition}");
        }

        _nextOffsets[partition] = fetched.NextOffset;
        foreach (var record in fetched)
        {
            if (record.Offset >= end || printer.Count >= CountMax)
            {
                break;
            }

            if (times.Contains(record.TimestampMs))
            {
                printer.Print(fetched.Topic, fetched.Partition, record);
            }
        }

        // What was found must not wait in the buffer while the rest of a long log is searched.
        if (printer.Count == printedBefore)
        {
            printer.Flush();
        }

        CountRead(Math.Min(end, fetched.NextOffset) - fetched.WantedOffset);
        if (fetched.NextOffset >= end)
        {
            _ends.Remove(partition);
        }
    }
}
