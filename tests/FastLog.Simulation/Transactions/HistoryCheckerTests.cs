using FastLog.Simulation.Transactions.Model;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Transactions;

/// <summary>The checker passes what is right, and sees each thing that can be wrong.</summary>
public sealed class HistoryCheckerTests(ITestOutputHelper output)
{
    private const int HistoriesCount = 500;

    [Fact]
    public void Histories_of_writers_with_partitions_of_their_own_are_right()
    {
        var seed = TestSeed.Take(output);
        for (var i = 0; i < HistoriesCount; i++)
        {
            Assert.Empty(HistoryChecker.Check(new ModelBroker(seed + i, sharesPartitions: false).Run()));
        }
    }

    [Fact]
    public void Writers_that_share_partitions_write_in_circles_and_nothing_else_is_wrong()
    {
        var cyclesCount = 0;
        for (var seed = 0; seed < HistoriesCount; seed++)
        {
            var anomalies = HistoryChecker.Check(new ModelBroker(seed, sharesPartitions: true).Run());
            Assert.DoesNotContain(anomalies, anomaly => anomaly.IsRuledOut);
            cyclesCount += anomalies.Count;
        }

        Assert.True(cyclesCount > HistoriesCount / 10);
    }

    [Fact]
    public void G1a_an_aborted_read() => AssertFound(
        AnomalyKind.AbortedRead,
        history =>
        {
            CommittedWith(history, _ => true).Outcome = Outcome.Aborted;
            return history;
        });

    [Fact]
    public void G1a_a_transaction_that_read_what_was_aborted()
    {
        var (writer, reader) = (Written("a", "p0"), Written("b", "p1"));
        reader.Reads.Add("a.p0");
        writer.Outcome = Outcome.Aborted;
        AssertOnly(AnomalyKind.AbortedRead, [writer, reader], ("p1", ["b.p1"]));
    }

    [Fact]
    public void G1b_an_intermediate_read()
    {
        var writer = new WrittenTransaction("a") { Outcome = Outcome.Committed };
        writer.Records.AddRange([new SentRecord("p0", "first"), new SentRecord("p0", "second")]);
        CommittedRead[] reads =
        [
            new("early", "p0", 0, 3, [new SeenRecord(0, "first")]),
            new("last", "p0", 0, 3, [new SeenRecord(0, "first"), new SeenRecord(1, "second")]),
        ];
        var anomalies = HistoryChecker.Check(new TransactionHistory { Transactions = [writer], Reads = reads });
        Assert.Equal(AnomalyKind.IntermediateRead, Assert.Single(anomalies).Kind);
    }

    [Fact]
    public void A_lost_commit() => AssertFound(
        AnomalyKind.LostCommit,
        history => Hide(history, CommittedWith(history, transaction => transaction.Processed.Count == 0).Records));

    [Fact]
    public void A_torn_transaction() => AssertFound(
        AnomalyKind.TornTransaction,
        history =>
        {
            var torn = CommittedWith(
                history, transaction => transaction.Records.DistinctBy(record => record.Partition).Count() > 1);
            return Hide(history, torn.Records.FindAll(record => record.Partition == torn.Records[0].Partition));
        });

    [Fact]
    public void A_torn_transaction_of_which_nobody_knows_the_outcome()
    {
        var writer = Written("a", "p0", "p1");
        writer.Outcome = Outcome.Unknown;
        AssertOnly(AnomalyKind.TornTransaction, [writer], ("p0", ["a.p0"]));
    }

    [Fact]
    public void A_duplicate() => AssertFound(
        AnomalyKind.Duplicate,
        history =>
        {
            var last = history.Reads[^1];
            var again = CommittedWith(history, _ => true).Records[0].Value;
            return history with
            {
                Reads = [.. history.Reads, new("again", last.Partition, 1000, 1001, [new SeenRecord(1000, again)])],
            };
        });

    [Fact]
    public void A_record_that_nobody_wrote() =>
        AssertOnly(AnomalyKind.UnknownRecord, [Written("a", "p0")], ("p0", ["a.p0", "whose?"]));

    [Fact]
    public void Another_record_at_the_same_offset()
    {
        var history = new TransactionHistory
        {
            Transactions = [Written("a", "p0"), Written("b", "p0")],
            Reads =
            [
                new("early", "p0", 0, 1, [new SeenRecord(0, "a.p0")]),
                new("last", "p0", 0, 2, [new SeenRecord(0, "b.p0")]),
            ],
        };
        Assert.Contains(HistoryChecker.Check(history), anomaly => anomaly.Kind == AnomalyKind.ChangedRead);
    }

    [Fact]
    public void A_record_that_a_reader_passed_over()
    {
        var history = new TransactionHistory
        {
            Transactions = [Written("a", "p0")],
            Reads = [new("early", "p0", 0, 1, []), new("last", "p0", 0, 1, [new SeenRecord(0, "a.p0")])],
        };
        Assert.Equal(AnomalyKind.ChangedRead, Assert.Single(HistoryChecker.Check(history)).Kind);
    }

    [Fact]
    public void Offsets_committed_without_their_records() => AssertFound(
        AnomalyKind.OffsetsWithoutRecords,
        history =>
        {
            var processing = CommittedWith(history, transaction => transaction.Processed.Count > 0);
            processing.Outcome = Outcome.Unknown;
            return Hide(history, processing.Records);
        });

    [Fact]
    public void Records_committed_without_their_offsets() => AssertFound(
        AnomalyKind.RecordsWithoutOffsets,
        history =>
        {
            CommittedWith(history, transaction => transaction.Processed.Count > 0);
            return history with { Offsets = [new GroupOffset(ModelBroker.Group, ModelBroker.Input, 0)] };
        });

    [Fact]
    public void Something_processed_twice()
    {
        var (first, second) = (Written("a", "p1"), Written("b", "p1"));
        first.Processed.Add(new ProcessedRange("g", "p0", 0, 5));
        second.Processed.Add(new ProcessedRange("g", "p0", 0, 5));
        var history = HistoryOf([first, second], ("p1", ["a.p1", "b.p1"]));
        var anomaly = Assert.Single(HistoryChecker.Check(history with { Offsets = [new GroupOffset("g", "p0", 5)] }));
        Assert.Equal(AnomalyKind.RecordsWithoutOffsets, anomaly.Kind);
    }

    [Fact]
    public void G0_a_circle_of_writes() => AssertOnly(
        AnomalyKind.WriteCycle,
        [Written("a", "p0", "p1"), Written("b", "p0", "p1")],
        ("p0", ["a.p0", "b.p0"]),
        ("p1", ["b.p1", "a.p1"]));

    [Fact]
    public void G1c_a_circle_of_reads()
    {
        WrittenTransaction[] circle = [Written("a", "p0"), Written("b", "p1"), Written("c", "p2")];
        circle[0].Reads.Add("c.p2");
        circle[1].Reads.Add("a.p0");
        circle[2].Reads.Add("b.p1");
        AssertOnly(AnomalyKind.ReadCycle, circle, ("p0", ["a.p0"]), ("p1", ["b.p1"]), ("p2", ["c.p2"]));
    }

    [Fact]
    public void G1c_a_circle_of_a_read_and_a_write()
    {
        var (first, second) = (Written("a", "p0"), Written("b", "p0", "p1"));
        first.Reads.Add("b.p1");
        AssertOnly(AnomalyKind.MixedCycle, [first, second], ("p0", ["a.p0", "b.p0"]), ("p1", ["b.p1"]));
    }

    private static WrittenTransaction Written(string name, params string[] partitions)
    {
        var transaction = new WrittenTransaction(name) { Outcome = Outcome.Committed };
        transaction.Records.AddRange(partitions.Select(at => new SentRecord(at, $"{name}.{at}")));
        return transaction;
    }

    private static TransactionHistory HistoryOf(
        WrittenTransaction[] transactions, params (string Partition, string[] Values)[] logs) => new()
        {
            Transactions = transactions,
            Reads =
            [
                .. logs.Select(log => new CommittedRead(
                    "last",
                    log.Partition,
                    0,
                    log.Values.Length,
                    [.. log.Values.Select((value, offset) => new SeenRecord(offset, value))])),
            ],
        };

    private static void AssertOnly(
        AnomalyKind kind, WrittenTransaction[] transactions, params (string Partition, string[] Values)[] logs)
    {
        var anomaly = Assert.Single(HistoryChecker.Check(HistoryOf(transactions, logs)));
        Assert.Equal(kind, anomaly.Kind);
    }

    private static WrittenTransaction CommittedWith(
        TransactionHistory history, Predicate<WrittenTransaction> isWanted) =>
        history.Transactions.FirstOrDefault(transaction =>
            transaction.Outcome == Outcome.Committed && transaction.Records.Count > 0 && isWanted(transaction))
        ?? throw new NothingToSpoilException();

    private static TransactionHistory Hide(TransactionHistory history, List<SentRecord> records)
    {
        var values = records.Select(record => record.Value).ToHashSet();
        return history with
        {
            Reads =
            [
                .. history.Reads.Select(read => read with
                {
                    Records = [.. read.Records.Where(record => !values.Contains(record.Value))],
                }),
            ],
        };
    }

    // In right histories, each with one thing spoilt.
    private static void AssertFound(AnomalyKind kind, Func<TransactionHistory, TransactionHistory> spoil)
    {
        var spoiltCount = 0;
        for (var seed = 0; seed < 100; seed++)
        {
            var history = new ModelBroker(seed, sharesPartitions: false).Run();
            try
            {
                history = spoil(history);
            }
            catch (NothingToSpoilException)
            {
                continue;
            }

            spoiltCount++;
            Assert.Contains(HistoryChecker.Check(history), anomaly => anomaly.Kind == kind);
        }

        Assert.True(spoiltCount > 50, $"only {spoiltCount} histories could be spoilt");
    }

    private sealed class NothingToSpoilException : Exception;
}
