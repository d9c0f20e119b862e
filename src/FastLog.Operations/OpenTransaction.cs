using System.Diagnostics;
using FastLog.Client;
using Ranges = System.Collections.Generic.Dictionary<FastLog.Client.TopicAndPartition, (long First, long End)>;

namespace FastLog.Operations;

/// <summary>A transaction at which a reader of committed records has to stop, before the end that it wanted.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The transaction's first offset, which is the last stable offset.</param>
/// <param name="HidesRecords">Whether records of other producers may lie behind it. Without them, the reader gets all
/// that is committed.</param>
public sealed record OpenTransaction(TopicAndPartition Partition, long Offset, bool HidesRecords)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(50);

    /// <summary>What the reader does not get.</summary>
    public string Message => HidesRecords
        ? $"{Partition}: the records from offset {Offset} on cannot be read until the open transaction there ends"
        : $"{Partition}: the records from offset {Offset} on belong to an open transaction, and are left out";

    /// <summary>Lowers the ends of ranges to what can be read, so that no reader waits for ever. A busy topic nearly
    /// always has an open transaction, so one that hides records gets some time to end.</summary>
    /// <param name="admin">Whom to ask.</param>
    /// <param name="options">How the ranges will be read. With read_uncommitted they stay as they are.</param>
    /// <param name="ranges">The offsets to read, up to the high watermark at most.</param>
    /// <param name="patience">How long to wait.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The transactions at which ranges now end.</returns>
    /// <exception cref="KafkaException">A partition cannot be read.</exception>
    public static async Task<List<OpenTransaction>> LimitAsync(
        AdminClient admin,
        ConsumerOptions options,
        Ranges ranges,
        TimeSpan patience,
        CancellationToken cancellationToken)
    {
        List<OpenTransaction> found = [];
        var unsettled = ranges
            .Where(range => options.IsolationLevel == IsolationLevel.ReadCommitted)
            .Where(range => range.Value.First < range.Value.End)
            .Select(range => range.Key).ToList();
        var hiding = new HashSet<(TopicAndPartition, long)>();
        for (var startedAt = Stopwatch.GetTimestamp(); unsettled.Count > 0;)
        {
            var survey = new OffsetSurvey(admin, unsettled, IsolationLevel.ReadCommitted);
            var stable = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
            survey.RequireAll();
            var isLastLook = Stopwatch.GetElapsedTime(startedAt) >= patience;
            unsettled = [];
            foreach (var (partition, offset) in stable.Where(one => one.Value < ranges[one.Key].End))
            {
                var hidesRecords = isLastLook || hiding.Contains((partition, offset))
                    || await MayHideAsync(partition, offset, patience - Stopwatch.GetElapsedTime(startedAt))
                        .ConfigureAwait(false);
                if (hidesRecords && !isLastLook)
                {
                    hiding.Add((partition, offset));
                    unsettled.Add(partition);
                }
                else
                {
                    found.Add(new(partition, offset, hidesRecords));
                }
            }

            await Task.Delay(unsettled.Count > 0 ? LookPeriod : TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        }

        foreach (var (partition, offset, _) in found)
        {
            ranges[partition] = (Math.Min(ranges[partition].First, offset), offset);
        }

        return found;

        async Task<bool> MayHideAsync(TopicAndPartition partition, long offset, TimeSpan left)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(left > TimeSpan.Zero ? left : TimeSpan.Zero);
            try
            {
                return await HasOtherRecordsAsync(options, partition, offset, ranges[partition].End, limit.Token)
                    .ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return true;
            }
        }
    }

    private static async Task<bool> HasOtherRecordsAsync(
        ConsumerOptions options, TopicAndPartition partition, long first, long end, CancellationToken cancellationToken)
    {
        await using var consumer = new Consumer(options with { IsolationLevel = IsolationLevel.ReadUncommitted });
        consumer.Assign(partition, StartPosition.AtOffset(first));
        long? producerId = null;
        for (var offset = first; offset < end;)
        {
            using var fetched = await consumer.ReadAsync(cancellationToken).ConfigureAwait(false);
            foreach (var batch in fetched.Batches())
            {
                var header = batch.Header;
                producerId ??= header.ProducerId;
                if (header.BaseOffset < end && (header.ProducerId != producerId || !header.IsTransactional))
                {
                    return true;
                }
            }

            offset = fetched.NextOffset;
        }

        return false;
    }
}
