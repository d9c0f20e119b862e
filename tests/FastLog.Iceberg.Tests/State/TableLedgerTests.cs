using System.Text;
using FastLog.Client;
using FastLog.Embedded;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.State;

public sealed class TableLedgerTests
{
    private static readonly TableDefinition Orders = new("orders", "Orders");

    private readonly MemoryLedgerLog _log = new();
    private readonly ManualClock _clock = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void The_stored_form_is_read_despite_unknown_and_missing_fields()
    {
        var json = """
            {"version":1,"value":{"name":"orders","topic":"Orders","values":"schema","partitioning":"hour","new":1}}
            """;

        var state = LedgerState.Empty.Apply(new("table/orders", Encoding.UTF8.GetBytes(json)));

        Assert.Equal(
            Orders with { Values = ValueMode.Schema, Partitioning = TimeGrain.Hour }, state.Definitions["orders"]);
    }

    [Fact]
    public void A_definition_is_stored_in_the_lowest_version_that_has_its_options()
    {
        var typed = Orders with { Values = ValueMode.Schema };
        TableDefinition[] tables =
        [
            Orders, typed, Orders with { Values = ValueMode.Json }, Orders with { Keys = ValueMode.Text },
            typed with { ValueSchema = new(Schemas.SchemaType.Json) { Subject = "s" } },
        ];

        var records = Array.ConvertAll(tables, LedgerRecord.Of);

        Assert.Equal([false, false, true, true, true], records.Select(record => record.HasLaterFormat));
        Assert.Equal(tables, records.Select(record => LedgerState.Empty.Apply(record).Definitions["orders"]));
    }

    [Theory]
    [InlineData("", "hello")]
    [InlineData("table/a", "")]
    [InlineData("table/a", "null")]
    [InlineData("table/a", """{"version":1,"value":{"name":"a"}}""")]
    [InlineData("table/a", """{"version":1,"value":{"name":"b","topic":"t"}}""")]
    [InlineData("table/a", """{"version":1,"value":{"name":"a","topic":"t","values":7}}""")]
    [InlineData("table/a", """{"version":3,"value":{"name":"a","topic":"t"}}""")]
    [InlineData("table/..", """{"version":1,"value":{"name":"..","topic":"t"}}""")]
    [InlineData("writer/a/w", """{"version":1,"value":null}""")]
    [InlineData("pointer/a/1/00000000000000000000000000000000", "{}")]
    public void A_bad_record_is_skipped_and_counted(string key, string value)
    {
        var state = LedgerState.Empty.Apply(LedgerRecord.Of(Orders)).Apply(new(key, Encoding.UTF8.GetBytes(value)));

        Assert.Equal(1, state.SkippedCount);
        Assert.Equal(Orders, Assert.Single(state.Definitions.Values));
        Assert.Empty(state.StoredTables);
    }

    [Fact]
    public async Task Deleting_a_table_keeps_its_pointer()
    {
        await using var ledger = new TableLedger(_log);
        await ledger.PutAsync(Orders, Token);
        await ledger.PutAsync(new WriterStatus("orders", "rack/1"), Token);
        await ledger.SwapAsync(Proposal(0), Token);
        Assert.Single((await ledger.ReadAsync(Token)).StatusesOf("orders"));

        await ledger.DeleteAsync("orders", Token);

        Assert.Equal(1, _log.Compact());
        Assert.NotNull((await new TableLedger(_log).ReadAsync(Token)).PointerOf("orders"));
    }

    [Fact]
    public async Task A_reader_that_may_have_missed_tombstones_starts_again()
    {
        await using var ledger = new TableLedger(_log, _clock);
        await ledger.PutAsync(Orders, Token);
        Assert.Single((await ledger.ReadAsync(Token)).Definitions);

        await new TableLedger(_log).DeleteAsync("orders", Token);
        _clock.Advance(LedgerTopic.TombstoneRetentionMs);
        _log.Compact();

        Assert.Empty((await ledger.ReadAsync(Token)).Definitions);
    }

    [Fact]
    public async Task A_scan_that_compaction_overtakes_still_finds_the_pointer()
    {
        await using var writer = new TableLedger(_log);
        await writer.SwapAsync(Proposal(0), Token);
        _log.BeforeRead = async () =>
        {
            _log.BeforeRead = null;
            await writer.SwapAsync(Proposal(1), Token);
            _clock.Advance(LedgerTopic.CompactionLagMs);
            _log.Compact();
        };

        var state = await new TableLedger(_log, _clock).ReadAsync(Token);

        Assert.Equal(1, state.PointerOf("orders")?.Version);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task On_a_broker_one_of_two_swaps_wins_and_a_replaced_topic_is_read_anew()
    {
        await using var broker = await EmbeddedBroker.StartAsync(cancellationToken: Token);
        var options = new ClientOptions { BootstrapServers = broker.BootstrapServers };
        await using var admin = new AdminClient(options);
        await using var one = new TableLedger(options);
        await using var other = new TableLedger(options);
        await Assert.ThrowsAsync<KafkaException>(() => one.PutAsync(Orders, Token));
        Assert.Empty((await one.ReadAsync(Token)).Definitions);

        await one.CreateTopicAsync(Token);
        await one.PutAsync(Orders, Token);
        await other.CreateTopicAsync(Token);
        var outcomes = await Task.WhenAll(one.SwapAsync(Proposal(0), Token), other.SwapAsync(Proposal(0), Token));

        Assert.Equal([SwapOutcome.Won, SwapOutcome.Lost], outcomes.Order());
        var state = await TableLedger.ReadAsync(admin, Token);
        Assert.Equal(Orders, state.Definitions["orders"]);
        Assert.Empty(state.ObsoletePointersOf("orders"));
        Assert.Equal(0, state.SkippedCount);

        await admin.DeleteTopicAsync(TableLedger.Topic, Token);
        await Wait.UntilAsync(async () => (await admin.ListTopicsAsync(Token)).All(t => t.Name != TableLedger.Topic));
        await broker.CreateTopicAsync(new EmbeddedTopic(TableLedger.Topic), Token);
        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => one.PutAsync(Orders, Token)));

        Assert.Empty((await other.ReadAsync(Token)).StoredTables);
        var refusal = await Assert.ThrowsAsync<KafkaException>(() => one.CreateTopicAsync(Token));
        Assert.Contains("cleanup.policy=compact", refusal.Message, StringComparison.Ordinal);
    }

    private static TablePointer Proposal(long version) => new("orders", version, Guid.NewGuid(), "s3://lake/file");
}
