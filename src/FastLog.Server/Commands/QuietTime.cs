using System.Diagnostics;
using FastLog.Client;

namespace FastLog.Server.Commands;

/// <summary>Reads for a member of a group until no record has come for a time. That time runs only while the member
/// has all that the group means to give it, and has heard from the leaders of it.</summary>
internal sealed class QuietTime(Consumer consumer, AdminClient admin, IReadOnlyList<string> topics, int timeoutMs)
{
    private const int CheckMs = 100;

    private long? _unsettledSince = Stopwatch.GetTimestamp();

    /// <summary>The next records; null when the time has passed without any.</summary>
    public async Task<FetchedRecords?> ReadAsync(CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // One read for all of the wait: to cancel it could take back a commit that it is making.
        var reading = consumer.ReadAsync(waiting.Token).AsTask();
        try
        {
            await WaitAsync(reading, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The read ends too.
        }

        await waiting.CancelAsync().ConfigureAwait(false);
        try
        {
            return await reading.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (waiting.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Whether a group has handed out all partitions, and a member has those that are meant for it. The
    /// member cannot tell by itself: it first gets nothing, while others give their partitions up.</summary>
    private static bool IsAssigned(
        GroupDescription group,
        string memberId,
        IReadOnlyCollection<TopicAndPartition> owned,
        IEnumerable<TopicAndPartition> partitions) =>
        group.State is "Stable" or "Reconciling"
        && group.Members.FirstOrDefault(member => member.MemberId == memberId) is { } self
        && !self.TargetAssignment.Except(owned).Any()
        && !partitions.Except(group.Members.SelectMany(member => member.TargetAssignment)).Any();

    private async Task WaitAsync(Task reading, CancellationToken cancellationToken)
    {
        while (true)
        {
            var wasSettled = _unsettledSince is null;
            await reading.WaitAsync(TimeSpan.FromMilliseconds(wasSettled ? timeoutMs : CheckMs), cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (reading.IsCompleted)
            {
                return;
            }

            var since = _unsettledSince ?? Stopwatch.GetTimestamp();
            var isSettled = await IsSettledAsync(cancellationToken).ConfigureAwait(false);
            _unsettledSince = isSettled ? null : since;

            // Members may take max.poll.interval.ms to give partitions up; nothing is waited for longer.
            var isOverdue = Stopwatch.GetElapsedTime(since).TotalMilliseconds
                > Math.Max(timeoutMs, consumer.Options.MaxPollIntervalMs);
            if (isSettled ? wasSettled : isOverdue)
            {
                return;
            }
        }
    }

    private async Task<bool> IsSettledAsync(CancellationToken cancellationToken)
    {
        if (consumer.IsRebalancing)
        {
            return false;
        }

        try
        {
            var owned = consumer.Assignment;
            var partitions = (await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
                .Where(topic => topics.Contains(topic.Name))
                .SelectMany(topic => topic.Partitions.Select(partition =>
                    (new TopicAndPartition(topic.Name, partition.Index), partition.LeaderId >= 0)))
                .ToDictionary();

            // The consumer has named those without a leader; they are not waited for.
            return owned.All(item => !partitions.GetValueOrDefault(item) || consumer.HighWatermark(item) is not null)
                && IsAssigned(
                    await admin.DescribeGroupAsync(consumer.Options.GroupId!, cancellationToken).ConfigureAwait(false),
                    consumer.Member.MemberId,
                    owned,
                    partitions.Keys);
        }
        catch (KafkaException e)
        {
            return !e.IsRetriable;
        }
        catch (ArgumentException)
        {
            // A partition was revoked meanwhile.
            return false;
        }
    }
}
