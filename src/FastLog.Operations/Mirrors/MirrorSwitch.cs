using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>A partition that takes writes now.</summary>
/// <param name="Topic">Its topic.</param>
/// <param name="Partition">Its number.</param>
/// <param name="SwitchOffset">Where the source's records end.</param>
/// <param name="NotCopied">By how many offsets the source was further when it last answered; null if unknown.</param>
public sealed record SwitchedPartition(string Topic, int Partition, long SwitchOffset, long? NotCopied);

/// <summary>A transaction that was open in a partition when it was switched.</summary>
public sealed record AbortedTransaction(string Topic, int Partition, long ProducerId, long FirstOffset);

/// <summary>A group whose offsets in a topic lay outside of the copy, and now stand within it.</summary>
public sealed record MovedGroup(string Group, string Topic);

/// <summary>What a promotion or a failover has done.</summary>
public sealed record SwitchReport(
    IReadOnlyList<SwitchedPartition> Partitions,
    IReadOnlyList<AbortedTransaction> Aborted,
    IReadOnlyList<MovedGroup> MovedBack,
    IReadOnlyList<string> Warnings)
{
    /// <summary>The groups that stood below the start of a log.</summary>
    [JsonInclude]
    public IReadOnlyList<MovedGroup> MovedForward { get; init; } = [];

    /// <summary>The age of the last complete comparison at the switch; null if none is known.</summary>
    [JsonInclude]
    public long? ComparedMs { get; init; }

    /// <summary>What the sync had not been able to repair or to read before a failover.</summary>
    [JsonInclude]
    public IReadOnlyList<string> Differences { get; init; } = [];
}

/// <summary>How far a switch is, for whoever shows that.</summary>
public sealed class SwitchProgress
{
    /// <summary>What it waits for.</summary>
    public IReadOnlyList<string> Obstacles { get; internal set; } = [];

    /// <summary>Whether the request that cannot be taken back has been sent.</summary>
    public bool HasBegun { get; internal set; }

    /// <summary>The timestamp of that request.</summary>
    internal long BegunAt { get; set; }
}

/// <summary>Opens mirrored topics for writes. It needs no source, and the cluster finishes what it has begun.</summary>
public static class MirrorSwitch
{
    /// <summary>The kind of a switch that has waited for nothing.</summary>
    public const string Failover = "failover";

    /// <summary>The kind of a planned switch.</summary>
    public const string Planned = "promotion";

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>The topics of a mirror that have some names; all for no names.</summary>
    /// <exception cref="KafkaException">The mirror has no topic of such a name.</exception>
    public static List<MirroredTopic> Choose(MirrorDescription mirror, IReadOnlyCollection<string> names) =>
        names.Except(mirror.Topics.Select(topic => topic.Name)).FirstOrDefault() is { } unknown
            ? throw new KafkaException(ErrorCode.ResourceNotFound, $"mirror {mirror.Name} has no topic {unknown}")
            : [.. names.Count == 0 ? mirror.Topics : mirror.Topics.IntersectBy(names, topic => topic.Name)];

    /// <summary>Switches topics, or goes on waiting for those whose switch has begun.</summary>
    /// <param name="here">The cluster with the copy.</param>
    /// <param name="name">The mirror.</param>
    /// <param name="topics">The topics, as they were just described.</param>
    /// <param name="kind">What is noted of it.</param>
    /// <param name="progress">Is told what it waits for.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public static async Task<SwitchReport> RunAsync(
        AdminClient here,
        string name,
        IReadOnlyList<MirroredTopic> topics,
        string kind,
        SwitchProgress progress,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var names = topics.Select(topic => topic.Name).ToHashSet();
        var change = new MirrorChange(MirrorAction.Switch)
        {
            Topics = names.Select(topic => new NewMirroredTopic(new(topic))),
            Notes = topics.Where(topic => topic.IsCopying).SelectMany(topic => new[]
            {
                MirrorNotes.Switched.Set(topic.Name, kind),
                MirrorNotes.SwitchedIds.Set(topic.Name, $"{topic.SourceTopicId}"),
            }),
        };
        var raised = topics.Any(topic => topic.IsCopying)
            ? await GroupBounds.RaiseAsync(here, names, time, cancellationToken).ConfigureAwait(false)
            : [];
        (progress.HasBegun, progress.BegunAt, progress.Obstacles) = (true, time.GetTimestamp(), []);
        var refused = await here.AlterMirrorAsync(name, change, cancellationToken).ConfigureAwait(false);
        while (refused.Count == 0)
        {
            var mirror = await here.DescribeMirrorAsync(name, cancellationToken).ConfigureAwait(false);
            var partitions =
                mirror.Topics.Where(topic => names.Contains(topic.Name)).SelectMany(topic => topic.Partitions).ToList();
            var closed = partitions.FindAll(one => one.State != MirrorState.Switched);
            if (closed.Count == 0)
            {
                var movedBack = MirrorNotes.HeldBack.Of(mirror).Keys.Order(StringComparer.Ordinal)
                    .Select(note => note.Split('/', 2)).Select(parts => new MovedGroup(parts[1], parts[0]));
                var report = ReportOf(topics, partitions, [.. movedBack.Where(group => names.Contains(group.Topic))]);
                return await SettleAsync(here, mirror, names, report with { MovedForward = raised }, cancellationToken)
                    .ConfigureAwait(false);
            }

            progress.Obstacles = closed.ConvertAll(one =>
                $"{one.Partition} is not open for writes yet: "
                + $"{one.Problem ?? "its in-sync replicas must confirm the switch"}");
            await Task.Delay(LookPeriod, time, cancellationToken).ConfigureAwait(false);
        }

        throw refused.Values.First();
    }

    /// <summary>Puts the groups within their logs, and says what still depends on the source.</summary>
    private static async Task<SwitchReport> SettleAsync(
        AdminClient here,
        MirrorDescription mirror,
        HashSet<string> topics,
        SwitchReport report,
        CancellationToken cancellationToken)
    {
        List<string> problems;
        try
        {
            (var forward, var back, problems) =
                await GroupBounds.EnforceAsync(here, topics, cancellationToken).ConfigureAwait(false);
            report = report with
            {
                MovedForward = [.. report.MovedForward.Union(forward)],
                MovedBack = [.. report.MovedBack.Union(back)],
            };
        }
        catch (KafkaException e)
        {
            problems = [e.Message];
        }

        var warnings = problems.ConvertAll(problem =>
            $"a group's offsets may be out of range, so run this again before its consumers start: {problem}");
        if (mirror.Topics.Any(topic => topic is { Name: InternalTopics.Schemas, IsCopying: true }))
        {
            warnings.Add(
                $"the schema registry here stays read-only until {InternalTopics.Schemas} is also "
                + "promoted or failed over");
        }

        return report with { Warnings = warnings };
    }

    private static SwitchReport ReportOf(
        IReadOnlyList<MirroredTopic> before, List<MirroredPartition> after, List<MovedGroup> movedBack)
    {
        var copies = before.SelectMany(topic => topic.Partitions).ToDictionary(one => one.Partition);
        var switched = after.ConvertAll(one => new SwitchedPartition(
            one.Partition.Topic,
            one.Partition.Partition,
            one.SwitchOffset ?? 0,
            copies.GetValueOrDefault(one.Partition)?.LagFrom(one.SwitchOffset)));
        var aborted = after.SelectMany(one => one.Aborted, (one, open) =>
            new AbortedTransaction(one.Partition.Topic, one.Partition.Partition, open.ProducerId, open.FirstOffset));
        return new SwitchReport(switched, [.. aborted], movedBack, []);
    }
}
