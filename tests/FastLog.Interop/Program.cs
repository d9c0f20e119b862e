using System.Globalization;
using FastLog.Interop.Failover;
using FastLog.Interop.HungDisks;
using FastLog.Interop.Share;
using FastLog.Interop.Transactions;
using Xunit.Runner.InProc.SystemConsole;

namespace FastLog.Interop;

/// <summary>
/// Runs many transactional runs, one after the other: see <c>tools/faults/exactly-once.sh</c>. It is also the
/// program that writes with our client in such a run, the worker of the tests of queues, and what
/// <c>tools/faults/failover.sh</c> and <c>tools/faults/hung-disks.sh</c> run. Without one of these commands it runs
/// the tests.
/// </summary>
internal static class Program
{
    /// <summary>Makes this program an <see cref="OwnTransactor"/>.</summary>
    public const string TransactorCommand = "transactor";

    private const string RunsCommand = "exactly-once";

    private static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case [TransactorCommand, var servers, var topic, var partitions, var id, var life]:
                var partitionsCount = int.Parse(partitions, CultureInfo.InvariantCulture);
                await new OwnTransactor(servers, topic, partitionsCount, id, life).RunAsync();
                return 0;
            case [QueueWorker.Command, var client, var servers, var records]:
                await new QueueWorker(int.Parse(records, CultureInfo.InvariantCulture)).RunAsync(client, servers);
                return 0;
            case [FailoverCommand.Name, .. var options]:
                return await FailoverCommand.RunAsync(options);
            case [SweepCommand.Name, .. var options]:
                return await SweepCommand.RunAsync(options);
            case [RunsCommand, var client, var runs, var seed]
                when Transactor.Clients.Contains(client)
                && int.TryParse(runs, NumberStyles.None, CultureInfo.InvariantCulture, out var runsCount)
                && int.TryParse(seed, NumberStyles.None, CultureInfo.InvariantCulture, out var firstSeed):
                return await RunAsync(client, runsCount, firstSeed);
            case [RunsCommand, ..]:
                await Console.Error.WriteLineAsync(
                    $"usage: {string.Join('|', Transactor.Clients)} RUNS FIRST-SEED, both whole numbers from 0 on");
                return 2;
            default:
                return await ConsoleRunner.Run(arguments);
        }
    }

    private static async Task<int> RunAsync(string client, int runsCount, int firstSeed)
    {
        var failedCount = 0;
        await using var cluster = await TransactionRun.StartClusterAsync();
        for (var seed = firstSeed; seed < firstSeed + runsCount; seed++)
        {
            var wrong = await new TransactionRun(cluster, client, seed).RunAsync(Console.WriteLine);
            foreach (var what in wrong)
            {
                Console.WriteLine($"  {what}");
            }

            failedCount += wrong.Count > 0 ? 1 : 0;
        }

        Console.WriteLine($"{runsCount} runs with {client}, {failedCount} failed");
        return failedCount == 0 ? 0 : 1;
    }
}
