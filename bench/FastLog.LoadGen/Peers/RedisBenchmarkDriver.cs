using System.Globalization;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Peers;

/// <summary>Loads a Redis stream by <c>redis-benchmark</c>. The time is its own.</summary>
internal static class RedisBenchmarkDriver
{
    // Redis reads only some kilobytes of each connection between two syncs, so a single one would hold it back.
    private const int BatchConnections = 32;
    private const int BatchPipeline = 100;

    /// <summary>Reads what <c>--csv</c> prints.</summary>
    /// <exception cref="FormatException">There is no such figure.</exception>
    public static double RateIn(string output) =>
        output.TrimEnd().Split('\n')[^1].Split(',') is [_, var cell, ..]
            && double.TryParse(cell.Trim('"'), CultureInfo.InvariantCulture, out var rate) && rate > 0
            ? rate
            : throw new FormatException("redis-benchmark printed no rate");

    public static async Task<Sample> RunAsync(LoadOrder order, Workbench bench)
    {
        var (load, stream) = (order.Load, order.Topic);
        var isRead = load.Type == LoadType.Consume;
        var (connections, pipeline) =
            load.IsRecordPerRequest ? (1, load.InFlightMax) : (BatchConnections, BatchPipeline);
        // It sends only whole pipelines, and each read is to be a full one.
        var step = isRead ? ForeignLoad.FetchedRecords : pipeline;
        var recordsCount = (order.RecordsCount + step - 1) / step * step;
        var requestsCount = isRead ? recordsCount / step : recordsCount;
        var command = $"--csv -c {connections} -P {pipeline} -n {recordsCount} "
            + $"XADD {stream} * v {new string('x', load.RecordSizeBytes)}";
        if (isRead)
        {
            await CallAsync(PeerPrograms.RedisBenchmark, command);
            await CallAsync(PeerPrograms.RedisCli, $"XGROUP CREATE {stream} g 0");
            command = $"--csv -c 1 -n {requestsCount} XREADGROUP GROUP g c COUNT {step} NOACK STREAMS {stream} >";
        }

        var (output, watched) =
            await ChildrenCpu.WatchAsync(order, () => CallAsync(PeerPrograms.RedisBenchmark, command));
        bench.KeepOutput(order, "txt", output);
        var stored = (await CallAsync(PeerPrograms.RedisCli, $"XLEN {stream}")).Trim();
        await CallAsync(PeerPrograms.RedisCli, $"DEL {stream}");
        if (stored != $"{recordsCount}")
        {
            throw new BenchException($"Redis stored {stored} of {recordsCount} records");
        }

        var seconds = requestsCount / RateIn(output);
        var sample = Sample.Of(watched, recordsCount, recordsCount * load.RecordSizeBytes, seconds);
        sample.Command = $"redis-benchmark {command}";
        return sample;

        async Task<string> CallAsync(string program, string words)
        {
            var address = order.Target.Address.Split(':');
            string[] arguments = ["-h", address[0], "-p", address[1], .. words.Split(' ')];
            var child = await ChildProcess.RunAsync(program, arguments, isErrorShown: false, bench.Cancellation);
            return child.Require(program);
        }
    }
}
