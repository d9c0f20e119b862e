using Confluent.Kafka;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Drivers.Applications;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class ApplicationTests
{
    private static readonly Target Ours = new(Own, "127.0.0.1:3", [], IsPeer: false) { CaFile = "/keys/ca.pem" };
    private static readonly Target Kafka = PeerOption.Parse("kafka=127.0.0.1:1,pid=7,pid=8,ca=/peer/ca.pem");

    [Fact]
    public void The_foreign_client_loads_a_peer_with_its_defaults_and_with_syncs() => Assert.Equal(
        [
            (Own, Driver.Confluent, null), ("kafka, defaults", Driver.Confluent, null),
            ("kafka, flush.messages=1", Driver.Confluent, 1),
        ],
        LoadOrder.OfRound(Named("events"), [Ours, Kafka], Read("suite --applications"))
            .Select(order => (order.Target.Name, order.Driver, order.FlushMessages)));

    [Fact]
    public void Clients_are_told_nothing_that_tunes_them()
    {
        const string Tls = "bootstrap.servers=127.0.0.1:1 security.protocol=ssl ssl.ca.location=/peer/ca.pem";
        var events = new LoadOrder(Named("events"), Kafka) { Topic = "t" };
        var transactions = events with { Scenario = Named("transactions-10") };
        var plain = events with { Target = Kafka with { CaFile = null } };

        Assert.Equal(Tls, Words(ApplicationSettings.OfProducer(events)));
        Assert.Equal($"{Tls} transactional.id=t", Words(ApplicationSettings.OfProducer(transactions)));
        Assert.Equal("bootstrap.servers=127.0.0.1:1 group.id=t", Words(ApplicationSettings.OfConsumer(plain)));

        static string Words(Config config) => string.Join(' ', config.Select(one => $"{one.Key}={one.Value}").Order());
    }

    [Fact]
    public void A_property_reaches_the_producer_and_the_report_and_an_unknown_one_is_refused()
    {
        var scenario = Read("suite --applications events --producer-property no.such=a=b").Scenarios.Single();
        var order = new LoadOrder(scenario, Kafka);

        var refusal = Assert.Throws<BenchException>(() => new ApplicationProducer(order, _ => { }, default));

        Assert.Contains("no.such", refusal.Message);
        Assert.Equal("a=b", ApplicationSettings.OfProducer(order).Get("no.such"));
        Assert.Contains(
            "its defaults and no.such=a=b,", TextOf(Whole(new ScenarioResult(scenario) { Cases = [Row(Own)] })));
    }

    [Fact]
    public void Nodes_reach_each_other_only_across_the_distance()
    {
        var nodes = BrokerSettings.OfZones(["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"], new("/keys"))
            .Select(node => node.Select(setting => setting.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]))
            .ToList();
        var voters = nodes.Select((node, index) => $"{index + 1}@{node["listeners"].Split("CONTROLLER://")[1]}");

        Assert.All(nodes, node =>
        {
            Assert.Matches(
                @"^SSL://127.0.0.1:\d,REPLICAS://127.0.0.2:\d+,CONTROLLER://127.0.0.2:\d+$", node["listeners"]);
            Assert.Equal("REPLICAS", node["inter.broker.listener.name"]);
            Assert.DoesNotContain("PLAINTEXT", node["listener.security.protocol.map"]);
            Assert.Equal(string.Join(',', voters), node["controller.quorum.voters"]);
        });
    }

    [Theory]
    [InlineData("suite --applications", true, 60)]
    [InlineData("suite --applications --seconds 20 --warmup-seconds-max 9 --override a=b --earlier old", true, 20)]
    [InlineData("suite --applications --quick", false, 1.5)]
    public void Only_a_quick_run_is_not_warm(string line, bool isThorough, double seconds) =>
        Assert.Equal((isThorough, seconds), (Read(line).Extent.IsThorough, Read(line).Extent.ReplayTime.TotalSeconds));

    [Fact]
    public void A_peer_without_tls_and_the_distance_of_any_peer_are_named()
    {
        Assert.Contains("neither sets nor checks the distance", ApplicationTable.NoteOn(Kafka));
        Assert.DoesNotContain("without TLS", ApplicationTable.NoteOn(Kafka));
        Assert.Contains("without TLS", ApplicationTable.NoteOn(Kafka with { CaFile = null }));
    }

    [Fact]
    public void The_report_ends_with_a_small_table_and_what_weakens_it()
    {
        var whole = Whole(
            Result("events", Case(Own, "1", 7, 10), Case("kafka", "9", 8, 21) with { Warmup = new(600, false) }),
            Result("transactions-10", Case(Own, "1", 1, 2), new("kafka", Driver.Confluent) { HasFailed = true }));
        var extent = Read("suite --applications").Extent;
        whole = whole with { Extent = extent, NodesRoundTripMs = 2.2, VolumeCaps = "caps" };

        Assert.EndsWith(
            """
            | 2,000 keyed events a second to 48 partitions | p50 ms / p99 ms | 7.00 / 10.0 | 8.00 / 21.0 |
            | transactions of ten records to 12 partitions | transactions/s | 40.0 | FAILED |

            - kafka in `events`: warm-up not level.
            - kafka in `transactions-10`: FAILED, fixed warm-up.

            """,
            TextOf(whole));
        Assert.Contains("| application | figure | FastLog, synced | kafka, not synced |", TextOf(whole));
        Assert.Contains("2.2 ms between them, on modelled volumes of caps. Runs of 60 s, with", TextOf(whole));
        Assert.Contains("cores. The harness had no control of the distance and the TLS of kafka.\n", TextOf(whole));
        Assert.EndsWith($"{ApplicationTable.Of(whole)}\n", new Report(whole).Summary());
        Assert.Empty(ApplicationTable.Of(Whole(Result("usual", Row(Own, Run(1))))));

        static CaseResult Case(string name, string flush, double p50, double p99) => new(name, Driver.Confluent)
        {
            Runs = [new() { [P50Ms] = p50, [P99Ms] = p99, [TransactionsPerSecond] = 40, TopicFlushMessages = flush }],
            Warmup = new(30, IsLevel: true),
        };
    }
}
