using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Drivers;

/// <summary>Runs loads by librdkafka's <c>rdkafka_performance</c>. The time is its own; what the broker used is read
/// around the whole process, connecting included.</summary>
internal static class RdkafkaDriver
{
    public static async Task<Sample> RunAsync(LoadOrder order, Workbench bench)
    {
        var (program, arguments) = (bench.Plan.RdkafkaProgram!, RdkafkaCommandLine.Of(order));
        var (child, watched) = await ChildrenCpu.WatchAsync(
            order, () => ChildProcess.RunAsync(program, arguments, isErrorShown: false, bench.Cancellation));
        var output = child.Require("rdkafka_performance") + child.Error;
        var summary = RdkafkaSummary.Parse(output);

        // A consumer gets whole batches, and may count a few records beyond what it was asked for.
        if (summary.FailedCount > 0 || summary.RecordsCount < order.RecordsCount)
        {
            throw new BenchException($"rdkafka_performance moved {summary.RecordsCount} of {order.RecordsCount} "
                + $"records, {summary.FailedCount} failed");
        }

        bench.KeepOutput(order, "txt", output);
        var sample = Sample.Of(watched, summary.RecordsCount, summary.BytesCount, summary.Seconds);
        sample.Command = string.Join(' ', [Path.GetFileName(program), .. arguments]);
        return sample;
    }
}
