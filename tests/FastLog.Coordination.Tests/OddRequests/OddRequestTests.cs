using FastLog.Coordination.Runtime;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Coordination.Transactions;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Coordination.Tests.OddRequests;

/// <summary>An exception in a turn makes the whole shard load again, so no request may cause one.</summary>
public sealed class OddRequestTests(ITestOutputHelper output)
{
    private const int StepsCount = 300;

    [Fact]
    public void No_request_makes_a_turn_of_groups_throw()
    {
        HashSet<string> reached = [];
        ForSeeds(LongRun.Choose(200, 3_000), random =>
        {
            using var clients = new OddGroupClients(random);
            for (var step = 0; step < StepsCount; step++)
            {
                clients.Step();
                AssertNoError(clients.Bench.Logger);
                reached.UnionWith(clients.Bench.Shard.Groups.All.Select(one => $"{one.Type} {one.StateName}"));
            }
        });

        // Requests that were all refused at once would prove nothing.
        Assert.Superset<string>(
            new HashSet<string> { "Classic Stable", "Consumer Stable", "Share Stable", "Streams Stable" }, reached);
    }

    [Fact]
    public void No_request_makes_a_turn_of_transactions_throw() => ForSeeds(LongRun.Choose(30, 1_000), random =>
    {
        var (time, log, logger) = (new ManualClock(), new SimulatedLog(), new RecordingLogger());
        var (odd, orders) = (new OddValues(random, () => []), new List<MarkerOrder>());
        using var runner = new ShardRunner<TransactionShard>(
            new(new TransactionCoordinatorOptions(), orders.Add),
            log,
            new("transactions", CompressionType.None, new SteadyClock(time), time, logger));
        runner.Load(CancellationToken.None);
        for (var step = 0; step < StepsCount; step++)
        {
            runner.Run((shard, turn) => Decide(shard, turn, newId: step), _ => { });
            log.Flush();
            time.Advance(odd.Pick(0, 0, 0, 100, 6_000));
            AssertNoError(logger);
        }

        void Decide(TransactionShard shard, Turn turn, long newId)
        {
            var id = random.Next(8) == 0 ? odd.Text() : "a";
            var (producer, epoch) = shard.Find(id) is { } known && random.Next(5) > 0
                ? (known.ProducerId, (short)(known.ProducerEpoch - odd.Pick(0, 0, 0, 1)))
                : (odd.Number(), (short)odd.Number());
            switch (random.Next(6))
            {
                case 0:
                    var init = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 10_000 };
                    (init.ProducerId, init.ProducerEpoch) = random.Next(2) == 0 ? (producer, epoch) : (-1, (short)-1);

                    // A request without an id never reaches a shard.
                    odd.Distort(init).TransactionalId ??= id;
                    shard.InitProducerId(turn, init, newId, _ => { });
                    break;
                case 1:
                    var end = new EndTxnRequest { TransactionalId = id, ProducerId = producer, ProducerEpoch = epoch };
                    end.Committed = random.Next(2) == 0;
                    shard.EndTransaction(turn, odd.Distort(end), random.Next(2) == 0, newId, _ => { });
                    break;
                case 2:
                    TopicPartition[] partitions = [new("t", 0), new(odd.Text(), (int)odd.Number())];
                    shard.AddPartitions(
                        turn, new(id, producer, epoch), random.GetItems(partitions, random.Next(4)), _ => { });
                    break;
                case 3 or 4 when orders.Count > 0:
                    shard.CompleteMarkers(turn, odd.Pick(orders[^1], odd.Pick<MarkerOrder>(orders)), _ => { });
                    break;
                default:
                    shard.VerifyPartitions(turn, new(id, producer, epoch), _ => { });
                    shard.Describe(turn, id, _ => { });
                    shard.List(turn, odd.Distort(new ListTransactionsRequest()), _ => { });
                    break;
            }
        }
    });

    private static void AssertNoError(RecordingLogger logger)
    {
        if (logger.Of(LogLevel.Error) is [var error, ..])
        {
            Assert.Fail(logger.Everything.First(line => line.StartsWith(error, StringComparison.Ordinal)));
        }

        logger.Clear();
    }

    private void ForSeeds(int count, Action<Random> run)
    {
        var failures = Enumerable.Range(TestSeed.Take(output), count)
            .Select(seed => (Seed: seed, Failure: Xunit.Record.Exception(() => run(new Random(seed)))))
            .Where(one => one.Failure is not null)
            .DistinctBy(one => one.Failure!.Message)
            .Select(one => $"Seed {one.Seed}: {one.Failure}")
            .ToList();
        Assert.True(failures is [], string.Join("\n\n", failures));
    }
}
