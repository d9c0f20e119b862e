using FastLog.Client;
using FastLog.Client.Share;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Commands.Share;

/// <summary>One run of <c>fastlog share consume</c>: a member of a share group until it is told to stop, has had enough
/// records, or none came for long enough.</summary>
internal sealed class ShareConsumeRun(ShareConsumerOptions options, IReadOnlyList<string> topics)
{
    public const string OffsetResetKey = "share.auto.offset.reset";

    private const int RenewalsPerLock = 3;
    private const int AssignedCheckMs = 20;

    /// <summary>The value to give the group's <see cref="OffsetResetKey"/>, or null to leave it.</summary>
    public string? OffsetReset { get; init; }

    public required long CountMax { get; init; }

    public required TimeSpan IdleTimeMax { get; init; }

    /// <summary>Hands records to <paramref name="handle"/>, which acknowledges them and may block. When the run is
    /// cancelled, the records at hand are finished first.</summary>
    public async Task RunAsync(Action<List<ShareRecord>> handle, CancellationToken cancellationToken)
    {
        await PrepareAsync(cancellationToken).ConfigureAwait(false);
        await using var consumer = new ShareConsumer(options, topics);
        try
        {
            await WaitUntilAssignedAsync(consumer, cancellationToken).ConfigureAwait(false);
            for (var left = CountMax; left > 0;)
            {
                var polled = await consumer
                    .PollAsync((int)Math.Min(left, options.MaxPollRecords), IdleTimeMax, cancellationToken)
                    .ConfigureAwait(false);
                List<ShareRecord> records = [.. polled.Take(int.CreateSaturating(left))];
                if (records.Count == 0)
                {
                    return;
                }

                left -= records.Count;
                await KeepLockedAsync(consumer, records, Task.Run(() => handle(records), CancellationToken.None))
                    .ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Closing sends the last acknowledgements.
        }
    }

    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(options);
        foreach (var topic in topics)
        {
            // A mistyped name would look like an empty queue.
            await admin.DescribeTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        }

        if (OffsetReset is not null)
        {
            await admin.IncrementalAlterConfigsAsync(
                ConfigResourceType.Group,
                options.GroupId,
                [new ConfigChange(OffsetResetKey, ConfigChangeKind.Set, OffsetReset)],
                cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        else if (await StartsAtEndAsync(admin, cancellationToken).ConfigureAwait(false))
        {
            options.Logger.LogWarning(
                "group {GroupId} starts at the end: it gets only records that are written from now on "
                + "(see --from, and fastlog share reset)",
                options.GroupId);
        }
    }

    private async Task<bool> StartsAtEndAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        try
        {
            var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Group, options.GroupId, cancellationToken)
                .ConfigureAwait(false);
            return configs.Any(config => config is { Name: OffsetResetKey, Value: "latest" })
                && await admin.ListShareGroupOffsetsAsync(options.GroupId, cancellationToken).ConfigureAwait(false)
                    is { Count: 0 };
        }
        catch (KafkaException e)
        {
            // It is only a hint, and a worker needs no right to look at configs.
            return e.ErrorCode == ErrorCode.GroupIdNotFound;
        }
    }

    /// <summary>The time that joining takes is no time without records.</summary>
    private async Task WaitUntilAssignedAsync(ShareConsumer consumer, CancellationToken cancellationToken)
    {
        for (var waitedMs = 0; consumer.Assignment.Count == 0; waitedMs += AssignedCheckMs)
        {
            if (waitedMs > options.ApiTimeoutMs)
            {
                throw new KafkaException(
                    ErrorCode.RequestTimedOut,
                    $"group {options.GroupId} assigned no partition with a leader in {options.ApiTimeoutMs} ms");
            }

            await Task.Delay(AssignedCheckMs, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task KeepLockedAsync(ShareConsumer consumer, List<ShareRecord> records, Task handling)
    {
        try
        {
            while (!handling.IsCompleted)
            {
                await handling.WaitAsync(records[0].LockDuration / RenewalsPerLock)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await consumer.RenewAsync(records).ConfigureAwait(false);
            }
        }
        catch (KafkaException e)
        {
            options.Logger.LogWarning(
                "the lock of {Record} was not renewed, so another worker may get it: {Reason}", records[0], e.Message);
        }

        await handling.ConfigureAwait(false);
    }
}
