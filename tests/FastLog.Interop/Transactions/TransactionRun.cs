using System.Diagnostics;
using System.Globalization;
using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Testing.Transactions;

namespace FastLog.Interop.Transactions;

/// <summary>
/// Two programs write in transactions to the same partitions while brokers and the programs themselves are killed. Then
/// all that they told and all that readers saw is given to the <see cref="HistoryChecker"/>.
/// </summary>
/// <param name="cluster">Three brokers; all of them run again at the end.</param>
/// <param name="client">One of <see cref="Transactor.Clients"/>.</param>
/// <param name="seed">Decides who is killed, and when.</param>
internal sealed class TransactionRun(ServerCluster cluster, string client, int seed)
{
    private const int Partitions = 3;
    private const int KillsCount = 4;
    private const int CommitsBetweenKillsMax = 5;
    private const int PauseMsMax = 500;

    private readonly ToldTransactions _told = new();
    private readonly string _topic = $"{client}-{seed}";
    private int _brokerKills;
    private int _programKills;

    /// <summary>Starts a cluster for any number of runs.</summary>
    public static Task<ServerCluster> StartClusterAsync() => ServerCluster.StartCombinedAsync(
        3, "min.insync.replicas=2", "transaction.state.log.num.partitions=3");

    /// <summary>Does it all.</summary>
    /// <param name="tell">Takes the figures.</param>
    /// <returns>What is wrong, in words; nothing when all is right.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(Action<string> tell)
    {
        var begun = Stopwatch.GetTimestamp();
        await cluster.CreateTopicAsync(_topic, Partitions, inSyncMin: 2);
        await using var first = NewTransactor("a");
        await using var second = NewTransactor("b");
        Transactor[] programs = [first, second];
        await using var live = NewReader("live reader");
        using var end = new CancellationTokenSource(ServerCluster.WaitTimeMax);
        var ends = new TaskCompletionSource<IReadOnlyDictionary<TopicAndPartition, long>>();
        var reading = live.ReadAsync(ends.Task, end.Token);

        await Task.WhenAll(programs.Select(program => program.StartAsync()));
        await GoOnAsync(programs, 1);
        var random = new Random(seed);
        for (var kill = 0; kill < KillsCount; kill++)
        {
            await KillAsync(random, programs);
        }

        // Then the last lives have ended what those before them have left open.
        await GoOnAsync(programs, 1);
        await Task.WhenAll(programs.Select(program => program.EndAsync()));
        ends.SetResult(await FindEndsAsync());
        await using var late = NewReader("late reader");
        var history = new TransactionHistory
        {
            Reads = [.. await reading, .. await late.ReadAsync(ends.Task, end.Token)],
            Transactions = _told.All,
            Offsets = await FindOffsetsAsync(programs),
        };
        var anomalies = HistoryChecker.Check(history).Where(anomaly => anomaly.IsRuledOut).ToList();
        tell(string.Create(
            CultureInfo.InvariantCulture,
            $"{client}, seed {seed}: {_brokerKills} brokers and {_programKills} programs killed; "
            + $"{Count(Outcome.Committed)} transactions committed, {Count(Outcome.Aborted)} aborted, "
            + $"{Count(Outcome.Unknown)} without an answer; "
            + $"{history.Reads.Sum(read => read.Records.Count)} records read; {anomalies.Count} things wrong; "
            + $"{Stopwatch.GetElapsedTime(begun).TotalSeconds:F0} s"));
        return [.. anomalies.Select(anomaly => anomaly.ToString())];

        int Count(Outcome outcome) => history.Transactions.Count(transaction => transaction.Outcome == outcome);
    }

    private Transactor NewTransactor(string name) =>
        new(client, (cluster.BootstrapServers, _topic, Partitions, $"{_topic}-{name}"), _told);

    private CommittedReader NewReader(string name) => new(name, cluster.BootstrapServers, _topic, Partitions);

    private async Task KillAsync(Random random, Transactor[] programs)
    {
        var program = programs[random.Next(programs.Length)];
        var node = cluster.Nodes[random.Next(cluster.Nodes.Count)];
        var (isBroker, pauseMs, goOnCount) =
            (random.Next(2) == 0, random.Next(PauseMsMax), random.Next(CommitsBetweenKillsMax));
        // In the middle of anything.
        await Task.Delay(pauseMs);
        if (isBroker)
        {
            _brokerKills++;
            await node.KillAsync();
            await GoOnAsync(programs, goOnCount);
            await node.StartAsync();
            foreach (var topic in (string[])[_topic, "__transaction_state", "__consumer_offsets"])
            {
                await cluster.UntilInSyncAsync(topic);
            }
        }
        else
        {
            _programKills++;
            await program.KillAsync();
            await program.StartAsync();
        }

        await GoOnAsync(programs, goOnCount);
    }

    private Task GoOnAsync(Transactor[] programs, int commitsCount)
    {
        var wanted = programs.ToDictionary(
            program => program.Id, program => _told.CommitsCount(program.Id) + commitsCount);
        return cluster.UntilAsync(
            $"{client}, seed {seed}: both programs commit {commitsCount} more transactions",
            () => Task.FromResult(wanted.All(program => _told.CommitsCount(program.Key) >= program.Value)));
    }

    /// <summary>The ends of all partitions, once no transaction is open any more.</summary>
    private async Task<IReadOnlyDictionary<TopicAndPartition, long>> FindEndsAsync()
    {
        var wanted = Enumerable.Range(0, Partitions)
            .Select(index => KeyValuePair.Create(new TopicAndPartition(_topic, index), StartPosition.Latest))
            .ToList();
        Dictionary<TopicAndPartition, long> all = [];
        await cluster.UntilAsync("all transactions have ended", async () =>
        {
            all = await FindAsync(IsolationLevel.ReadUncommitted);
            var committed = await FindAsync(IsolationLevel.ReadCommitted);
            return all.All(end => committed[end.Key] == end.Value);
        });
        return all;

        async Task<Dictionary<TopicAndPartition, long>> FindAsync(IsolationLevel isolation) =>
            (await cluster.Admin.ListOffsetsAsync(wanted, isolation))
                .ToDictionary(found => found.Key, found => found.Value.Offset);
    }

    private async Task<IReadOnlyList<GroupOffset>> FindOffsetsAsync(Transactor[] programs)
    {
        List<GroupOffset> found = [];
        foreach (var program in programs)
        {
            await cluster.UntilAsync($"{program.Id} has offsets", async () =>
            {
                // The end of a transaction is answered before its marker has reached the group.
                var state = (await cluster.Admin.DescribeTransactionAsync(program.Id)).State;
                if (state.StartsWith("Prepare", StringComparison.Ordinal))
                {
                    return false;
                }

                var offsets = (await cluster.Admin.ListGroupOffsetsAsync([program.Id]))[program.Id];
                found.Add(new GroupOffset(program.Id, "0", offsets.Single().Value.Offset));
                return true;
            });
        }

        return found;
    }
}
