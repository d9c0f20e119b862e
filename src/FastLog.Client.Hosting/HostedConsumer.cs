using FastLog.Client.Serialization;
using FastLog.Client.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Hosting;

/// <summary>Reads topics in a group for as long as the host runs, and commits what its handler has finished.</summary>
internal sealed class HostedConsumer<TKey, TValue, THandler>(
    Consumer consumer, string[] topics, RecordDeserializer<TKey, TValue> deserializer, IServiceProvider services)
    : BackgroundService
    where THandler : IRecordHandler<TKey, TValue>
{
    private const int PauseMsMax = 30_000;

    private readonly CancellationTokenSource _aborting = new();

    private ConsumerOptions Options => consumer.Options;

    /// <summary>Lets the handler finish its records, until the host's shutdown timeout has passed.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        await _aborting.CancelAsync().ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        var dispatcher = new RecordDispatcher(
            consumer, (record, attempts) => AttemptAsync(record, attempts, stoppingToken), ending);
        await dispatcher.RunAsync(topics).ConfigureAwait(false);
    }

    /// <summary>Gives null when the record is finished, or else the pause before its next attempt.</summary>
    private async Task<TimeSpan?> AttemptAsync(ConsumedRecord record, int attempts, CancellationToken stopping)
    {
        ConsumedRecord<TKey, TValue> typed;
        try
        {
            typed = await deserializer.ReadAsync(record, stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return Timeout.InfiniteTimeSpan;
        }
        catch (DeserializationException e)
        {
            return await SkipOrPauseAsync(new(record, e, attempts), e.IsMalformed).ConfigureAwait(false);
        }

        ClientTelemetry.CountConsumed(record.Topic, record.Partition, Options);
        var failure = await HandleAsync(typed).ConfigureAwait(false);

        // A handler that returns after its token was cancelled may have left its work undone.
        return _aborting.IsCancellationRequested ? Timeout.InfiniteTimeSpan
            : failure is null ? null
            : await SkipOrPauseAsync(new(record, failure, attempts), maySkip: true).ConfigureAwait(false);
    }

    /// <summary>Gives what the handler threw, or null.</summary>
    private async Task<Exception?> HandleAsync(ConsumedRecord<TKey, TValue> record)
    {
        using var process = ClientTelemetry.StartProcess(record.Untyped!, Options);
        try
        {
            var scope = services.CreateAsyncScope();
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

    /// <summary>Gives null when the handler skips a record that failed, or else the pause.</summary>
    private async Task<TimeSpan?> SkipOrPauseAsync(FailedRecord failed, bool maySkip)
    {
        var (record, failure, attempts) = failed;
        var partition = new TopicAndPartition(record.Topic, record.Partition);
        var scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            if (maySkip && await scope.ServiceProvider.GetRequiredService<THandler>()
                .TrySkipAsync(failed, _aborting.Token).ConfigureAwait(false))
            {
                Options.Logger.LogWarning(
                    failure,
                    "{Partition}: the record at offset {Offset} could not be processed and is skipped",
                    partition,
                    record.Offset);
                return null;
            }
        }

        var pause = new RetryBackoff(Options.RetryBackoffMs, PauseMsMax).After(attempts);
        Options.Logger.LogError(
            failure, "{Partition}: processing of offset {Offset} failed, and is tried again in {PauseMs} ms",
            partition, record.Offset, pause.TotalMilliseconds);
        return pause;
    }
}
