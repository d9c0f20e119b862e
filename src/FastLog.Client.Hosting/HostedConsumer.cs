using FastLog.Client.Serialization;
using FastLog.Client.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Hosting;

/// <summary>Reads topics in a group for as long as the host runs, and commits what its handler has finished.</summary>
internal sealed class HostedConsumer<TKey, TValue, THandler>(
    Consumer<TKey, TValue> consumer, string[] topics, IServiceScopeFactory scopes) : BackgroundService
    where THandler : IRecordHandler<TKey, TValue>
{
    private const int PauseMsMax = 30_000;

    private readonly CancellationTokenSource _aborting = new();
    private readonly Dictionary<TopicAndPartition, (long Offset, int Attempts)> _failures = [];

    private ConsumerOptions Options => consumer.Untyped.Options;

    /// <summary>Lets the handler finish its record, until the host's shutdown timeout has passed.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        await _aborting.CancelAsync().ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Disposing commits all but the last record, so an exception commits nothing that is unfinished.
        await using (consumer.ConfigureAwait(false))
        {
            consumer.Subscribe(topics);
            while (await TryProcessNextAsync(stoppingToken).ConfigureAwait(false))
            {
            }

            await consumer.CloseAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryProcessNextAsync(CancellationToken stopping)
    {
        ConsumedRecord<TKey, TValue> record;
        try
        {
            record = await consumer.ConsumeAsync(stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return false;
        }
        catch (DeserializationException e)
        {
            if (await SkipOrPauseAsync(e.Record, e, e.IsMalformed, stopping).ConfigureAwait(false))
            {
                consumer.Skip();
            }

            return true;
        }

        // A handler that returns after its token was cancelled may have left its work undone.
        var failure = await HandleAsync(record).ConfigureAwait(false);
        if (_aborting.IsCancellationRequested
            || (failure is not null
                && !await SkipOrPauseAsync(record.Untyped!, failure, true, stopping).ConfigureAwait(false)))
        {
            consumer.PutBack();
        }

        return true;
    }

    /// <summary>Gives what the handler threw, or null.</summary>
    private async Task<Exception?> HandleAsync(ConsumedRecord<TKey, TValue> record)
    {
        using var process = ClientTelemetry.StartProcess(record.Untyped!, Options);
        try
        {
            var scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                await scope.ServiceProvider.GetRequiredService<THandler>().HandleAsync(record, _aborting.Token)
                    .ConfigureAwait(false);
            }

            return null;
        }
        catch (Exception e)
        {
            process?.Fail(e);
            return e;
        }
    }

    /// <summary>True when the handler skips a record that failed. Otherwise its partition rests for a while.</summary>
    private async Task<bool> SkipOrPauseAsync(
        ConsumedRecord record, Exception failure, bool maySkip, CancellationToken stopping)
    {
        var partition = new TopicAndPartition(record.Topic, record.Partition);
        var before = _failures.GetValueOrDefault(partition);
        var attempts = before.Offset == record.Offset ? before.Attempts + 1 : 1;
        _failures[partition] = (record.Offset, attempts);
        var scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            if (maySkip && await scope.ServiceProvider.GetRequiredService<THandler>()
                .TrySkipAsync(new FailedRecord(record, failure, attempts), _aborting.Token).ConfigureAwait(false))
            {
                Options.Logger.LogWarning(failure, "{Partition}: offset {Offset} is skipped", partition, record.Offset);
                return true;
            }
        }

        var pause = new RetryBackoff(Options.RetryBackoffMs, PauseMsMax).After(attempts);
        Options.Logger.LogError(
            failure, "{Partition}: offset {Offset} failed, and is tried again in {PauseMs} ms",
            partition, record.Offset, pause.TotalMilliseconds);
        consumer.Untyped.Pause(partition);
        _ = ResumeAsync(partition, pause, stopping);
        return false;
    }

    private async Task ResumeAsync(TopicAndPartition partition, TimeSpan pause, CancellationToken stopping)
    {
        try
        {
            await Task.Delay(pause, Options.TimeProvider, stopping).ConfigureAwait(false);
            consumer.Untyped.Resume(partition);
        }
        catch (Exception e) when (e is OperationCanceledException or ArgumentException)
        {
            // The host stops, or another member has the partition now.
        }
    }
}
