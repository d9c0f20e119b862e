using FastLog.Broker.Memory;
using FastLog.Platform.Memory;
using FastLog.Security;

namespace FastLog.Broker.Tests.Memory;

public sealed class StateLedgerTests
{
    private const long HeapBytes = 1L << 30;
    private const int StepBytes = 100_000;

    private readonly StateLedger _ledger = new(new StateCensus(HeapBytes));

    private double UsedRatio => (double)_ledger.UsedBytes / _ledger.Census.BoundBytes;

    [Fact]
    public void The_largest_stops_first_and_nobody_passes_the_bound()
    {
        Fill(_ => ("leak", "leaking"));
        Assert.Equal(4.0 / 5, UsedRatio, 0.001);
        Fill(number => ("leak", $"client {number}"));
        Assert.Equal(8.0 / 9, UsedRatio, 0.001);
        Fill(number => ($"topic {number}", $"other client {number}"));
        Assert.InRange(UsedRatio, 0.999, 1);
    }

    [Fact]
    public void A_client_that_spreads_over_ever_new_names_stops_before_the_others()
    {
        Fill(number => ($"topic {number}", "leaking"));

        Assert.Equal(8.0 / 9, UsedRatio, 0.001);
        Assert.True(_ledger.Admits(Producers("topic 1", "other")));
    }

    [Fact]
    public void Running_clients_get_more_than_newcomers_but_the_largest_stops_first_and_all_have_a_ceiling()
    {
        Fill(_ => ("leak", "leaking"), isRunning: true);
        Assert.Equal(0.85, UsedRatio, 0.001);
        Fill(number => ($"topic {number}", $"client {number}"), isRunning: true);
        Assert.Equal(17.0 / 16, UsedRatio, 0.001);
    }

    [Fact]
    public void A_running_producer_is_refused_for_a_follower_that_has_nothing_left()
    {
        Assert.True(_ledger.Admits(Producers("t", "client"), freeBytesMax: StepBytes / 2, isRunning: true));
        Assert.False(_ledger.Admits(Producers("t", "client"), freeBytesMax: 0, isRunning: true));
    }

    [Fact]
    public void A_leak_whose_names_have_many_lengths_leaves_room_for_other_clients()
    {
        var leak = Producers("t", "leaking");
        for (var i = 0; i < 10_000; i++)
        {
            var shape = leak.Shape with { NameLength = 5 + (i % 20) };
            var state = leak with { Holder = new("group", $"{i}"), Shape = shape };
            if (_ledger.Admits(state))
            {
                _ledger.Add(state);
            }
        }

        Assert.Equal(16.0 / 17, UsedRatio, 0.001);
        Assert.Equal(_ledger.UsedBytes, Assert.Single(_ledger.LargestClients(5)).Bytes);
    }

    [Fact]
    public void A_client_counts_for_less_when_entries_go_and_is_forgotten_with_the_last()
    {
        _ledger.Add(Producers("t", "client", 4000));
        _ledger.Follow(CensusOf(4000));
        Assert.Equal((4000, 4000), (_ledger.UsedBytes, _ledger.LargestClients(1)[0].Bytes));
        _ledger.Follow(CensusOf(1000));
        Assert.Equal((1000, 1000), (_ledger.UsedBytes, _ledger.LargestClients(1)[0].Bytes));
        _ledger.Follow(CensusOf(0));
        Assert.Empty(_ledger.LargestClients(1));
    }

    [Fact]
    public void Entries_that_a_census_has_missed_count_until_the_next_one_misses_them_too()
    {
        _ledger.Add(Producers("t", "client", 1000));
        _ledger.Add(Producers("t", "client", 3000));

        _ledger.Follow(CensusOf(1000));
        Assert.Equal(4000, _ledger.LargestClients(1)[0].Bytes);
        _ledger.Follow(CensusOf(3000));
        Assert.Equal(3000, _ledger.LargestClients(1)[0].Bytes);
    }

    [Fact]
    public void Only_the_largest_clients_are_kept()
    {
        const int Count = 3 * StateLedger.ClientsKeptMax;
        for (var i = 0; i < Count; i++)
        {
            _ledger.Add(Producers("t", $"client {i}", i == 2000 ? 5 : 1));
        }

        Assert.Equal(2 * StateLedger.ClientsKeptMax, _ledger.LargestClients(Count).Count);
        _ledger.Follow(CensusOf(Count + 4));
        Assert.Equal(StateLedger.ClientsKeptMax, _ledger.LargestClients(Count).Count);
        Assert.Equal("client 2000", _ledger.LargestClients(1)[0].Client.Name);
    }

    [Theory]
    [InlineData(16, 50, 3, 562)]
    [InlineData(25, 50, 3, 0)] // The other broker has stopped already.
    [InlineData(16, 16, 3, 0)] // No other shard has a replica here.
    [InlineData(1, 50, 3, 1000)]
    [InlineData(0, 50, 3, 0)]
    [InlineData(50, 50, 1, 0)]
    public void Room_stays_free_for_the_shards_of_a_broker_that_stops(int led, int hosted, int brokers, long bytes) =>
        Assert.Equal(bytes, StateBound.FailoverBytes(1000, led, hosted, partitionsCount: 50, brokers));

    [Theory]
    [InlineData("billing", "billing")]
    [InlineData("console-consumer-4711", "console-consumer-*")]
    [InlineData("app-fe3c9a70-1b2c", "app-*")]
    [InlineData("ab3c9a70-1b2c", "*")]
    [InlineData("service12", "service*")]
    [InlineData("job-xKq7Lm", "job-*")]
    [InlineData("job-xKqrLm", "job-*")]
    [InlineData("xKq7Lm", "*")]
    [InlineData("", "")]
    public void Made_up_names_have_one_family(string name, string family)
    {
        Assert.Equal(family, NameFamily.Of(name));
        Assert.Equal(family, NameFamily.Of(family));
    }

    [Theory]
    [InlineData(1_000, false)]
    [InlineData(100_000_000, true)]
    public void A_client_is_named_only_if_it_has_added_much(long bytes, bool isNamed)
    {
        var client = new Holder(Holder.ClientType, "app");
        var report = new StateReport(CensusOf(600_000_000), [], [(client, bytes, "host")], [], Refused: null);

        Assert.Equal(isNamed, report.Describe(nodeId: 1)!.Contains("client 'app'", StringComparison.Ordinal));
    }

    // Each client is a user of its own.
    private static NewState Producers(string topic, string client, long bytes = StepBytes) => new(
        StateKind.Producers,
        Holder.Of(StateKind.Producers, topic),
        bytes,
        new ClientShape(new KafkaPrincipal("User", client), 0, 0),
        client,
        "host");

    private static StateCensus CensusOf(int bytes)
    {
        var census = new StateCensus(HeapBytes);
        census.Add(StateKind.Producers, "t", bytes, bytesEach: 1);
        return census;
    }

    private void Fill(Func<int, (string Topic, string Client)> next, bool isRunning = false)
    {
        for (var i = 0;
            next(i) is var (topic, client) && _ledger.Admits(Producers(topic, client), isRunning: isRunning);
            i++)
        {
            _ledger.Add(Producers(topic, client));
        }
    }
}
