using FastLog.LoadGen.Suite.Reports;

namespace FastLog.LoadGen.Suite.Runs;

/// <summary>Runs loads by librdkafka's <c>rdkafka_performance</c>. The time is its own; what the broker used is read
/// around the whole process, connecting included.</summary>
internal sealed class RdkafkaDriver(string program, RawOutput raw) : ILoadDriver
{
    public Driver Kind => Driver.Rdkafka;

    /// <inheritdoc/>
    public bool WarmsUp => false;

    /// <inheritdoc/>
    public async Task<RunFigures> RunAsync(LoadOrder order, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> arguments = RdkafkaCommandLine.Of(order);
        var (child, figures) = await ChildrenCpu.WatchAsync(
            order, () => ChildProcess.RunAsync(program, arguments, isErrorShown: false, cancellationToken));
        var output = child.Require("rdkafka_performance") + child.Error;
        var summary = RdkafkaSummary.Parse(output);

        // A consumer gets whole batches, and may count a few records beyond what it was asked for.
        if (summary.FailedCount > 0 || summary.RecordsCount < order.RecordsCount)
        {
            throw new SuiteException($"rdkafka_performance moved {summary.RecordsCount} of {order.RecordsCount} "
                + $"records, {summary.FailedCount} failed");
        }

        await raw.WriteAsync($"{order.Scenario.Name}-rdkafka-{order.Target.Name}-{order.Run}.txt", output, cancellationToken);
        return figures with
        {
            Command = string.Join(' ', [Path.GetFileName(program), .. arguments]),
            Seconds = summary.Seconds,
            RecordsCount = summary.RecordsCount,
            BytesCount = summary.BytesCount,
        };
    }
}
