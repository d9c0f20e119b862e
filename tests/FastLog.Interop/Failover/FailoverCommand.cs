using Confluent.Kafka;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Failover;

/// <summary>What <c>tools/faults/failover.sh</c> runs in the namespaces that it has made.</summary>
internal static class FailoverCommand
{
    /// <summary>The first argument of the program.</summary>
    public const string Name = "failover";

    /// <summary>Returns the exit code.</summary>
    public static async Task<int> RunAsync(string[] arguments)
    {
        FailoverOptions options;
        try
        {
            options = new FailoverOptions().With(arguments);
        }
        catch (FormatException e)
        {
            await Console.Error.WriteLineAsync($"{e.Message} See tools/faults/failover.sh --help.");
            return 2;
        }

        // Ending librdkafka and waiting for programs holds threads, and a late timer would count as a stall.
        ThreadPool.SetMinThreads(workerThreads: 32, completionPortThreads: 1);
        Console.WriteLine($"{TestRunPaths.Server}, librdkafka {Library.VersionString}");
        var isWell = options.CalmTime is { } time
            ? await CalmRun.RunAsync(time, options)
            : await FailoverTable.RunAsync(options);
        Console.WriteLine($"The nodes' logs lie in {Stand.LogsPath}");
        return isWell ? 0 : 1;
    }
}
