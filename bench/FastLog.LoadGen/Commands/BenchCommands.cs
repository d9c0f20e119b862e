using System.CommandLine;
using System.Runtime.InteropServices;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Commands;

/// <summary>The commands that <c>runbench.sh</c> calls. They differ only in the scenarios that they offer.</summary>
internal static class BenchCommands
{
    public static IReadOnlyList<BenchOptions> All() =>
    [
        Create("Start brokers on a fresh directory, run the scenarios, stop them, and report.", Suite.Tracked),
        Create("Measure latency at fixed shares of a disk's cap, calm and disturbed.", Suite.Paced),
        Create("Measure what more cores, old reads, scrubbing, mirroring and tables do.", Suite.Effects),
        Create("Measure tiered storage against a MinIO that is started on loopback.", Suite.Tiered),
        Create(
            "Measure what a broker's work costs at one size and at ten times that size. A ratio well above 10 grows "
            + "faster than the work. Needs 3 GB and a million inodes.",
            Suite.Growth),
    ];

    private static BenchOptions Create(string description, params IReadOnlyList<Suite> suites)
    {
        var options = new BenchOptions(new(suites[0].Name, description), suites);
        options.Command.SetAction((parsed, cancellation) => RunAsync(options, parsed, cancellation));
        return options;
    }

    /// <summary>Lets a signal end a benchmark in order, and says in one line why one fails.</summary>
    private static async Task<int> RunAsync(BenchOptions options, ParseResult parsed, CancellationToken cancellation)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        try
        {
            if (options.Listed(parsed) is { } suite)
            {
                Console.WriteLine(string.Join('\n', suite.Scenarios.Select(one => $"{one.Name,-24}{one.Title}")));
                return 0;
            }

            using var bench = new Workbench(options.Read(parsed), stopping.Token);
            return await new Runner(bench).RunAsync();
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            await Console.Error.WriteLineAsync("runbench: interrupted; nothing is left behind", CancellationToken.None);
            return 130;
        }
        catch (Exception e) when (BenchException.IsExpected(e))
        {
            await Console.Error.WriteLineAsync($"runbench: {e.Message}", CancellationToken.None);
            return 1;
        }

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stopping.Cancel();
        }
    }
}
