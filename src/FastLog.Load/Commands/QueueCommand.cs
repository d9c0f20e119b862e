using System.CommandLine;
using FastLog.Load.Loads;
using FastLog.Load.Queues;

namespace FastLog.Load.Commands;

/// <summary><c>queue</c>: how fast workers empty a queue.</summary>
internal static class QueueCommand
{
    private const long RecordsDefault = 1_000_000;
    private const long RecordsMax = 1_000_000_000;

    /// <summary>Makes the command.</summary>
    public static Command Create() => Create(
        new Command("queue", "Fill a topic, then measure how fast a group's workers consume and acknowledge it."),
        ("share", (target, settings) => new ShareGroupBroker(target, settings)),
        ("consumer", (target, settings) => new ConsumerGroupBroker(target, settings)));

    /// <summary>Makes a command run the same load on any kinds of queue. The first is the default.</summary>
    public static Command Create(
        Command command, params (string Name, Func<LoadTarget, QueueSettings, IQueueBroker> Create)[] kinds)
    {
        ArgumentNullException.ThrowIfNull(command);
        var kind = command.Value("--kind", "The kind of queue or group.", kinds[0].Name);
        kind.AcceptOnlyFromAmong([.. kinds.Select(known => known.Name)]);
        var workers = command.Positive("--workers", "Number of workers, each with its own connection.", 8);
        var batch = command.Positive("--batch-records-max", "How many records a worker acknowledges at once.", 100);
        var size = command.Positive("--record-size-bytes", "The size of a value, 8 or more.", 100);
        LoadOptions load = new(command, partitionsDefault: 1);
        command.Options.Single(option => option.Name == "--records").Description =
            "Number of records to fill the queue with. Default: 1,000,000.";
        command.SetLoad(load, async (parsed, cancellationToken) =>
        {
            var settings = new QueueSettings(parsed.GetValue(workers), parsed.GetValue(batch), parsed.GetValue(size));
            var extent = load.ExtentOrAllOf(parsed);
            extent = extent.RecordsCount == long.MaxValue ? extent with { RecordsCount = RecordsDefault } : extent;
            if (settings.RecordSizeBytes < sizeof(long))
            {
                throw new UsageException("--record-size-bytes must be 8 or more: a value holds the record's number");
            }

            if (Math.Max(extent.RecordsCount, extent.WarmupRecordsCount) > RecordsMax)
            {
                throw new UsageException($"a queue is filled with at most {RecordsMax:N0} records");
            }

            var target = load.TargetOf(parsed);
            await using var broker =
                kinds.Single(known => known.Name == parsed.GetValue(kind)).Create(target, settings);
            return await new QueueLoad(target, broker, settings, extent).RunAsync(cancellationToken)
                .ConfigureAwait(false);
        });
        return command;
    }
}
