using System.Collections.ObjectModel;
using FastLog.Client;
using FastLog.Operations.Groups;

namespace FastLog.WebConsole.Views;

/// <summary>A group's lag at one moment: in all, in the partitions that are furthest behind, and as the age of its
/// oldest unread record, which is null if unknown. A partial total leaves out a partition, so the lag may be higher.
/// </summary>
internal sealed record LagSample(
    long AtMs, long Total, IReadOnlyDictionary<string, long> Partitions, long? BehindMs, bool IsPartial);

/// <summary>The last hour of the groups that were looked at last. They are sampled on after the page closes.</summary>
internal sealed class LagHistory
{
    private const int GroupsMax = 10;
    private const int PartitionsMax = 12;
    private const int PeriodMsMin = 4_000;
    private const int AgeMsMax = 3_600_000;

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, List<LagSample>> _groups = [];

    /// <summary>Puts the totals that brokers have kept before the samples of a session. A share group's total is
    /// the sum of its leaders' parts, and counts only when none is missing.</summary>
    public static IEnumerable<LagSample> Join(GroupLag lag, IEnumerable<PastLag> past, IReadOnlyList<LagSample> own)
    {
        var isShared = lag.Group.Type == "share";
        var partitionsCount = lag.Partitions.Count(one => one.Lag >= 0 || one.IsUnanswered);
        var wholeCount = lag.Partitions.Count(one => one.Lag >= 0 || one.IsMissing);
        var totals =
            from part in past
            where own.Count == 0 || part.AtMs < own[0].AtMs
            group part by part.AtMs into parts
            where !isShared || parts.Sum(part => part.PartitionsCount) >= partitionsCount
            orderby parts.Key
            select new LagSample(
                parts.Key,
                isShared ? parts.Sum(part => part.Lag) : parts.Max(part => part.Lag),
                ReadOnlyDictionary<string, long>.Empty,
                isShared && parts.Any(part => part.BehindMs is null) ? null : parts.Max(part => part.BehindMs),
                IsPartial: parts.Sum(part => part.PartitionsCount) < wholeCount);
        return totals.Concat(own);
    }

    /// <summary>Notes that somebody looks at a group, and returns its samples.</summary>
    public IReadOnlyList<LagSample> Watch(GroupLag lag, long nowMs)
    {
        lock (_gate)
        {
            var samples = _groups.Remove(lag.Group.GroupId, out var known) ? known : [];
            _groups.Add(lag.Group.GroupId, samples);
            if (_groups.Count > GroupsMax)
            {
                _groups.RemoveAt(0);
            }

            Add(samples, lag, nowMs);
            // The chart ends with the figure that the table shows, even when it is too early to keep another sample.
            return IsWhole(lag) ? [.. samples.Where(at => at.AtMs < nowMs), SampleOf(lag, nowMs)] : [.. samples];
        }
    }

    public async Task SampleAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        KeyValuePair<string, List<LagSample>>[] groups;
        lock (_gate)
        {
            groups = [.. _groups];
        }

        foreach (var (id, samples) in groups)
        {
            if (await Optional.ReadAsync(token => GroupLag.ReadAsync(admin, id, token), cancellationToken) is { } lag)
            {
                lock (_gate)
                {
                    Add(samples, lag, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
                }
            }
        }
    }

    private static void Add(List<LagSample> samples, GroupLag lag, long nowMs)
    {
        samples.RemoveAll(sample => nowMs - sample.AtMs > AgeMsMax);
        if (IsWhole(lag) && (samples.Count == 0 || nowMs - samples[^1].AtMs >= PeriodMsMin))
        {
            samples.Add(SampleOf(lag, nowMs));
        }
    }

    // A total without the partitions of a silent leader would be drawn as a group that catches up.
    private static bool IsWhole(GroupLag lag) => lag.Total is not null && !lag.Partitions.Any(one => one.IsUnanswered);

    private static LagSample SampleOf(GroupLag lag, long nowMs) => new(
        nowMs,
        lag.Total ?? 0,
        lag.Partitions
            .Where(partition => partition.Lag is not null)
            .OrderByDescending(partition => partition.Lag)
            .Take(PartitionsMax)
            .ToDictionary(partition => partition.Partition.ToString(), partition => partition.Lag!.Value),
        GroupStanding.Of(lag.Partitions, lag.Group.State).BehindMs,
        lag.IsPartial);
}
