using System.Diagnostics;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Protocol;
using FastLog.Server.Commands.Topics;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Commands;

/// <summary>One run of <c>fastlog consume --group</c>: a member of a group until it was told to stop, has printed enough
/// or nothing came for long enough.</summary>
internal sealed class ConsumeGroupRun(ConsumerOptions options)
{
    private const int RetryMs = 500;
    private const int JoinedCheckMs = 20;

    public required IReadOnlyList<string> Topics { get; init; }

    /// <summary>Chooses the topics in place of <see cref="Topics"/>, or null.</summary>
    public TopicPattern? Pattern { get; init; }

    public long CountMax { get; init; } = long.MaxValue;

    /// <summary>Stop when no record came for so long, once the group has assigned; null to wait for ever.</summary>
    public int? TimeoutMs { get; init; }

    /// <summary>Prints, and leaves the group at the end. What was printed and flushed counts as processed; what could not be
    /// written is not committed.</summary>
    public async Task RunAsync(RecordPrinter printer, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(options);
        var topics = await LookForTopicsAsync(admin, cancellationToken).ConfigureAwait(false);
        await using var consumer = new Consumer(options);
        if (Pattern is null)
        {
            consumer.Subscribe(Topics);
        }
        else
        {
            consumer.SubscribePattern(Pattern.Text);
        }

        var quiet = TimeoutMs is { } timeoutMs ? new QuietTime(consumer, admin, topics, timeoutMs) : null;
        try
        {
            await WaitUntilJoinedAsync(consumer, cancellationToken).ConfigureAwait(false);
            await PrintAsync(consumer, quiet, printer, cancellationToken).ConfigureAwait(false);
            if (printer.Count < CountMax && !cancellationToken.IsCancellationRequested)
            {
                await TellOfTransactionsAsync(consumer, admin, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // What was printed is committed.
        }
        catch (KafkaException)
        {
            printer.Flush();
            await consumer.CloseAsync(CancellationToken.None).ConfigureAwait(false);
            throw;
        }

        await consumer.CloseAsync(CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>A member waits for brokers and topics that are not there. Says so, lest it look as if there were no records.
    /// </summary>
    private async Task<IReadOnlyList<string>> LookForTopicsAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var startedAt = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                if (Pattern is not null)
                {
                    var matching = await Pattern.FindAsync(admin, withInternal: false, cancellationToken)
                        .ConfigureAwait(false);
                    if (matching.Count == 0)
                    {
                        options.Logger.LogWarning("no topic matches {Pattern}: waiting for one", Pattern.Text);
                    }

                    return [.. matching.Select(topic => topic.Name)];
                }

                var names = (await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false)).Select(topic => topic.Name).ToList();
                foreach (var missing in Topics.Except(names))
                {
                    options.Logger.LogWarning(
                        "topic {Topic} does not exist: waiting for it{Question}", missing, NameSuggestion.Question(missing, names));
                }

                return Topics;
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.NetworkException
                && !(Stopwatch.GetElapsedTime(startedAt).TotalMilliseconds > TimeoutMs))
            {
                options.Logger.LogWarning("{Reason}; trying again", e.Message);
            }

            await Task.Delay(RetryMs, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Joining takes as long as the slowest member of the group; that is no time without records.</summary>
    private async Task WaitUntilJoinedAsync(Consumer consumer, CancellationToken cancellationToken)
    {
        var startedAt = Stopwatch.GetTimestamp();
        while (TimeoutMs is { } timeoutMs && consumer.Member.Epoch < 0)
        {
            if (Stopwatch.GetElapsedTime(startedAt).TotalMilliseconds > Math.Max(timeoutMs, options.MaxPollIntervalMs))
            {
                throw new KafkaException(ErrorCode.RequestTimedOut, $"group {options.GroupId} could not be joined");
            }

            // Nothing can be there yet, but a group that refuses the member says so here.
            consumer.TryRead(out _);
            await Task.Delay(JoinedCheckMs, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task PrintAsync(
        Consumer consumer, QuietTime? quiet, RecordPrinter printer, CancellationToken cancellationToken)
    {
        while (printer.Count < CountMax && !cancellationToken.IsCancellationRequested)
        {
            using var fetched = quiet is null
                ? await consumer.ReadAsync(cancellationToken).ConfigureAwait(false)
                : await quiet.ReadAsync(cancellationToken).ConfigureAwait(false);
            if (fetched is null)
            {
                return;
            }

            Print(fetched, printer);
            // To read on says that these are processed, so they must be out by then.
            printer.Flush();
        }
    }

    /// <summary>A time without records is not the end of a log while an open transaction holds some back.</summary>
    private async Task TellOfTransactionsAsync(
        Consumer consumer, AdminClient admin, CancellationToken cancellationToken)
    {
        try
        {
            var unread = consumer.Assignment.ToDictionary(
                partition => partition,
                partition => (consumer.Position(partition) ?? 0, consumer.HighWatermark(partition) ?? 0));
            foreach (var open in await OpenTransaction
                .LimitAsync(admin, options, unread, TimeSpan.Zero, cancellationToken).ConfigureAwait(false))
            {
                options.Logger.LogWarning("{Reason}; the group's next member will read them", open.Message);
            }
        }
        catch (Exception e) when (e is KafkaException or ArgumentException)
        {
            // A partition was revoked or went offline meanwhile. The group's offsets are right all the same.
        }
    }

    private void Print(FetchedRecords fetched, RecordPrinter printer)
    {
        // A record counts as taken when it is printed, also when the next one turns out to be damaged.
        fetched.TakeUntil(fetched.WantedOffset);
        foreach (var record in fetched)
        {
            if (printer.Count >= CountMax)
            {
                return;
            }

            printer.Print(fetched.Topic, fetched.Partition, record);
            fetched.TakeUntil(record.Offset + 1);
        }

        fetched.TakeUntil(fetched.NextOffset);
    }
}
