using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Operations.Mirrors;

/// <summary>What the comparison of a partition with its source has found.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition's number.</param>
public sealed record VerifiedPartition(string Topic, int Partition)
{
    /// <summary>Where the comparison began.</summary>
    public long StartOffset { get; init; }

    /// <summary>Where it was to end.</summary>
    public long EndOffset { get; init; }

    /// <summary>How many records both sides have alike.</summary>
    public long EqualRecords { get; init; }

    /// <summary>How many later offsets the source had: not copied yet, or behind an open transaction.</summary>
    public long Behind { get; init; }

    /// <summary>The first difference, or why the sides could not be compared.</summary>
    public string? Failure { get; init; }

    /// <summary>Which of the source's records the comparison does not vouch for, besides the later ones.</summary>
    public string? Warning { get; init; }
}

/// <summary>Reads both sides of a mirror and compares their checksums, while both go on working.</summary>
/// <param name="link">The clusters.</param>
public sealed class Verification(MirrorLink link)
{
    private const int ReadBytesMax = 1 << 20;
    private const int LostConnectionsMax = 15;
    private const int PassesMax = 3;
    private const string PausedText = "configs, groups and schemas are not compared: the mirror is paused";

    // For how many of its rounds the sync is given time to repair a difference, and for how long at most.
    private const int RepairRoundsCount = 3;
    private const long RepairMsMax = 60_000;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private long _readBytes;
    private long _doneCount;

    /// <summary>How much of the source has been compared.</summary>
    public long ReadBytes => Volatile.Read(ref _readBytes);

    /// <summary>How many offsets have been compared.</summary>
    public long DoneCount => Volatile.Read(ref _doneCount);

    /// <summary>How many are to be.</summary>
    public long TotalCount { get; private set; }

    /// <summary>Compares all that is not a record, and changes nothing. The source goes on changing, so only those
    /// differences count whose item stays as it is here while the sync has had time to repair it. A sync that has
    /// proven nothing lately is a difference too.</summary>
    public async Task<List<Difference>> FindDifferencesAsync(
        IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        var (parts, startedAt) = (new MirrorParts(link, _ => false), link.Time.GetTimestamp());
        for (List<Difference>? before = null; ;)
        {
            var view = await link.LookAsync(cancellationToken).ConfigureAwait(false) with { Names = names };
            if (MirrorStatus.IsSwitched(view.Mirror))
            {
                return [];
            }

            // The comparison of the records covers the gaps.
            var asked = MirrorParts.Names.Except([MirrorParts.Gaps]);
            var found = await parts.FindAsync(asked, view, applies: false, cancellationToken).ConfigureAwait(false);
            found.AddRange(view.Mirror.IsPaused
                ? [new Difference(PausedText, DifferenceKind.Notice)]
                : MirrorStatus.JudgeAge(view.Mirror).Select(text => new Difference(text) { Key = "age" }));
            var lasting = Difference.Lasting(found, before);
            var waitMs = Math.Min(RepairMsMax, (RepairRoundsCount * (long)view.Settings.SyncIntervalMs) + 1_000);
            if (lasting.Count == 0 || (before is not null && (view.Mirror.IsPaused
                || lasting.TrueForAll(one => one.Kind == DifferenceKind.Notice)
                || link.Time.GetElapsedTime(startedAt).TotalMilliseconds > waitMs)))
            {
                // The topics of a paused mirror do not copy, as its operator knows.
                return lasting.FindAll(one => !view.Mirror.IsPaused || one.Kind != DifferenceKind.Pending);
            }

            before = lasting;
            await Task.Delay(RetryPause, link.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Compares some topics, or all for no names. A partition that fails does not stop the others.</summary>
    public async Task<List<VerifiedPartition>> RunAsync(
        IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        var view = await link.LookAsync(cancellationToken).ConfigureAwait(false);
        var topics = MirrorSwitch.Choose(view.Mirror, names);
        var copies = topics.SelectMany(topic => topic.Partitions).ToList();
        var ranges = await FindRangesAsync(copies, cancellationToken).ConfigureAwait(false);
        TotalCount = ranges.Sum(range => range.EndOffset - range.StartOffset);
        var absent = topics.Where(view.HasSource).Select(topic => view.SourceTopics[topic.Name])
            .Concat(names.Count == 0 ? view.Missing : [])
            .SelectMany(topic => topic.Partitions, (topic, one) => new TopicAndPartition(topic.Name, one.Index))
            .Except(copies.Select(copy => copy.Partition))
            .Select(one => new VerifiedPartition(one.Topic, one.Partition) { Failure = "it is not copied" });
        ConcurrentBag<VerifiedPartition> results = [.. absent];
        await MirrorLink.ForEachAsync(ranges, VerifyAsync, cancellationToken).ConfigureAwait(false);
        return [.. results.OrderBy(one => one.Topic, StringComparer.Ordinal).ThenBy(one => one.Partition)];

        async Task VerifyAsync(VerifiedPartition range)
        {
            try
            {
                results.Add(range.StartOffset < range.EndOffset
                    ? await CompareAsync(range, pass: 1, [], cancellationToken).ConfigureAwait(false)
                    : range);
            }
            catch (Exception e) when (e is KafkaException or RecordFormatException)
            {
                results.Add(range with { Failure = $"not compared: {e.Message}" });
            }
        }
    }

    private async Task<List<VerifiedPartition>> FindRangesAsync(
        List<MirroredPartition> copies, CancellationToken cancellationToken)
    {
        // The copy is asked first each time, so that it is never ahead by mere timing.
        Dictionary<TopicAndPartition, string> missing = [];
        var starts = await AskAsync(link.Here, StartPosition.Earliest).ConfigureAwait(false);
        var ends = await AskAsync(link.Here, StartPosition.Latest, IsolationLevel.ReadCommitted).ConfigureAwait(false);
        var sourceStarts = await AskAsync(link.Source, StartPosition.Earliest).ConfigureAwait(false);
        var stableEnds =
            await AskAsync(link.Source, StartPosition.Latest, IsolationLevel.ReadCommitted).ConfigureAwait(false);
        var sourceEnds = await AskAsync(link.Source, StartPosition.Latest).ConfigureAwait(false);

        // In this order: a copy that has all that the source had must have ended the transactions that had ended there.
        var laterEnds = await AskAsync(link.Here, StartPosition.Latest).ConfigureAwait(false);
        var decided =
            await AskAsync(link.Here, StartPosition.Latest, IsolationLevel.ReadCommitted).ConfigureAwait(false);
        return copies.ConvertAll(copy =>
        {
            var one = copy.Partition;
            if (missing.TryGetValue(one, out var why))
            {
                return new VerifiedPartition(one.Topic, one.Partition) { Failure = $"not compared: {why}" };
            }

            var (start, copied) =
                (Math.Max(starts[one], sourceStarts[one]), Math.Min(ends[one], copy.SwitchOffset ?? long.MaxValue));
            var end = Math.Max(start, Math.Min(copied, stableEnds[one]));
            return new VerifiedPartition(one.Topic, one.Partition)
            {
                StartOffset = start,
                EndOffset = end,
                Behind = Math.Max(0, sourceEnds[one] - end),
                Failure = copy.State == MirrorState.Failed ? copy.Problem
                    : copied > sourceEnds[one] ? $"the copy ends at offset {copied}, the source at {sourceEnds[one]}"
                    : copy.SwitchOffset is null && laterEnds[one] >= sourceEnds[one] && decided[one] < stableEnds[one]
                        ? $"the copy lacks the commit or abort marker of the transaction at offset {decided[one]}"
                    : null,
                Warning = copy.SwitchOffset < sourceEnds[one]
                    ? $"the source has records after the switch, from offset {copy.SwitchOffset} on"
                    : start > sourceStarts[one] ? $"only the source still has the offsets below {start}"
                    : null,
            };
        });

        async Task<Dictionary<TopicAndPartition, long>> AskAsync(
            AdminClient admin, StartPosition position, IsolationLevel isolation = IsolationLevel.ReadUncommitted)
        {
            var survey = new OffsetSurvey(admin, copies.Select(copy => copy.Partition).Except(missing.Keys), isolation);
            var offsets = await survey.AskAsync(position, cancellationToken).ConfigureAwait(false);
            foreach (var outcome in survey.Missing)
            {
                missing[outcome.Partition] = $"{(admin == link.Here ? "here" : "at the source")}, {outcome.Message}";
            }

            return offsets;
        }
    }

    private async Task<VerifiedPartition> CompareAsync(
        VerifiedPartition range, int pass, HashSet<UInt128> watched, CancellationToken cancellationToken)
    {
        var partition = new TopicAndPartition(range.Topic, range.Partition);
        Side[] sides = [new(link.Source, partition, cancellationToken), new(link.Here, partition, cancellationToken)];
        var policies = await Task.WhenAll(sides.Select(side => side.IsCompactedAsync())).ConfigureAwait(false);
        var comparison = new CopyComparison(policies[0], policies[1], watched);
        var offset = range.StartOffset;
        while (offset < range.EndOffset && comparison.Difference is null)
        {
            var reached = await StepAsync(sides, comparison, offset, range.EndOffset).ConfigureAwait(false);
            Interlocked.Add(ref _doneCount, pass == 1 ? reached - offset : 0);
            offset = reached;
        }

        // The record that has replaced another may lie beyond what both sides have.
        foreach (var side in sides.Where(_ => comparison.HasDoubts))
        {
            var end = await side.FindAsync(StartPosition.Latest).ConfigureAwait(false);
            for (var next = offset; next < end && comparison.HasDoubts;)
            {
                var reached = await side.ReadAsync(next).ConfigureAwait(false);
                side.Between(next, reached).ForEach(batch => comparison.Explain(batch, side == sides[0]));
                next = reached;
            }
        }

        // A cleaner that overtakes the reader can remove a record behind it, and the tombstone ahead of it.
        // So a doubt must come twice, and that of a lone tombstone can only come from the second pass on.
        var repeats = pass == 1
            ? comparison.HasDoubts || comparison.LoneTombstones.Count > 0
            : comparison.HasDoubts && watched.Count > 0;
        if (repeats && comparison.Difference is null && pass < PassesMax)
        {
            watched.UnionWith(comparison.LoneTombstones);
            return await CompareAsync(range, pass + 1, watched, cancellationToken).ConfigureAwait(false);
        }

        comparison.Finish();
        return range with
        {
            EqualRecords = comparison.EqualCount,
            Failure = comparison.Difference ?? range.Failure,
            Warning = comparison.UncheckedCount > 0
                ? $"{comparison.UncheckedCount} records exist in only one of the two clusters: verify again when both "
                    + "have compacted the topic"
                : range.Warning,
        };
    }

    /// <returns>The offset up to which the sides are compared now.</returns>
    private async Task<long> StepAsync(Side[] sides, CopyComparison comparison, long offset, long endOffset)
    {
        try
        {
            var reached = (await Task.WhenAll(sides.Select(side => side.ReadAsync(offset))).ConfigureAwait(false))
                .Append(endOffset).Min();
            var source = sides[0].Between(offset, reached);
            comparison.Compare(source, sides[1].Between(offset, reached));
            Interlocked.Add(ref _readBytes, source.Sum(batch => batch.Bytes.Length));
            return reached;
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            var starts = sides.Select(side => side.FindAsync(StartPosition.Earliest));
            var start = (await Task.WhenAll(starts).ConfigureAwait(false)).Max();
            if (start <= offset)
            {
                throw;
            }

            comparison.DropDoubts();
            return Math.Min(start, endOffset);
        }
    }

    /// <summary>A partition on one cluster, with the batches that were read last.</summary>
    private sealed class Side(AdminClient admin, TopicAndPartition partition, CancellationToken cancellationToken)
    {
        private IReadOnlyList<StoredBatch> _batches = [];

        /// <summary>Reads, unless it has batches beyond an offset, and returns where its batches end.</summary>
        public async Task<long> ReadAsync(long offset)
        {
            for (var lostCount = 0; _batches.Count == 0 || _batches[^1].Header.NextOffset <= offset;)
            {
                try
                {
                    _batches = await admin.ReadBatchesAsync(partition, offset, ReadBytesMax, cancellationToken)
                        .ConfigureAwait(false);
                }
                catch (KafkaException e) when (
                    e.ErrorCode == ErrorCode.NetworkException && ++lostCount < LostConnectionsMax)
                {
                    await Task.Delay(RetryPause, cancellationToken).ConfigureAwait(false);
                }
            }

            return _batches[^1].Header.NextOffset;
        }

        public List<StoredBatch> Between(long start, long end) =>
            [.. _batches.Where(batch => batch.Header.NextOffset > start && batch.Header.BaseOffset < end)];

        public async Task<long> FindAsync(StartPosition position) =>
            (await admin.ListOffsetsAsync([new(partition, position)], IsolationLevel.ReadCommitted, cancellationToken)
                .ConfigureAwait(false))[partition].Offset;

        /// <summary>A side that does not tell is held to the stricter rule.</summary>
        public async Task<bool> IsCompactedAsync()
        {
            try
            {
                return TopicRules.IsCompacted(
                    await TopicSync.ConfigsAsync(admin, partition.Topic, cancellationToken).ConfigureAwait(false));
            }
            catch (KafkaException e) when (!e.IsRetriable)
            {
                return false;
            }
        }
    }
}
