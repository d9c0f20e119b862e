using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Protocol;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Commands.Health;

/// <summary>What health says first of each outage of docs/faults.md, with combined nodes and with separate controllers.
/// The simulation's RollCallTests show that real nodes answer as the model does.</summary>
public sealed class FirstFindingTests
{
    private const string Down = "A node is down";
    private const string NoController = "No controller is active";
    private const string Failover = "Failover";
    private const string Stuck = "Work is stuck";
    private const string Backlog = "A backlog keeps growing";
    private const string Unsynced = "After a crash of unsynced replicas";

    private static readonly int[] Combined = [1, 2, 3];
    private static readonly int[] Separate = [101, 102, 103];

    // In the expected text, B and C in braces stand for the second and the third voter.
    private static readonly Dictionary<string, Row> Rows = new()
    {
        ["a broker is down"] = new(
            Down, o => o with { Gone = [3], Fenced = [3] }, "warning brokers node 3 is down, so only 2 of 3 brokers"),
        ["a broker is dead, and not fenced yet"] = new(
            Down, o => o with { Gone = [3] }, "failed brokers node 3 does not answer, so only 2 of 3 brokers"),
        ["a broker is down, and another lags"] = new(
            Down, o => o with { Gone = [3], Fenced = [3], Lagging = [2] }, "failed under-min-isr 3 of 3 partitions"),
        ["only the client misses a broker"] = new(
            Down,
            o => o with { Unreached = [2] },
            "failed unreached-brokers node 2 does not answer this client, but other .*: host2 is not known"),
        ["the client misses a broker of 0.7.0"] = new(
            Down,
            o => o with { Unreached = [2], IsOld = true },
            "(?!.*(drain|heartbeats))failed unreached-brokers node 2 does not answer this client: host2 is not known"),
        ["a broker is down, and the client misses another"] = new(
            Down,
            o => o with { Gone = [3], Fenced = [3], Unreached = [2] },
            "failed unreached-brokers node 2 .* cannot be checked. warning brokers node 3 is .* under-replicated - "),
        ["one controller is down"] = new(
            Down,
            o => o with { Gone = [o.VoterIds[2]], Fenced = [o.VoterIds[2]] },
            "warning (brokers|quorum) node {C} is down, so only 2 of 3"),
        ["a broker is at its limit"] = new(
            "Writes are slow", o => o with { First = new(1) { Capacity = Full() } }, "warning capacity broker 1 is"),
        ["a disk hangs"] = new(Stuck, o => Ailing(o, "disk-stuck"), "warning disk-stuck"),
        ["writes are stuck"] = new(Stuck, o => Ailing(o, "write-stuck"), "warning write-stuck"),
        ["the controller is stuck"] = new(
            Stuck, o => Ailing(o, "controller-stuck", o.VoterIds[0]), "warning controller-stuck"),
        ["a disk is saturated"] = new(
            "A disk is saturated", o => Ailing(o, "disk-saturated"), "warning disk-saturated"),
        ["uploads fall behind"] = new(Backlog, o => Ailing(o, "upload-backlog"), "warning upload-backlog"),
        ["uploads fall behind because the store fails"] = new(
            Backlog,
            o => o with { First = Ailing(o, "upload-backlog").First with { StoreProblem = "refused" } },
            "warning remote-storage tiered storage fails on broker 1"),
        ["a leader's throttle holds a replica back"] = new(
            Backlog,
            o => o with { First = Throttled(Ailing(o, "replica-backlog", nodeId: 2).First) },
            "warning replica-backlog .* warning throttle on broker 1, leader.replication.throttled.rate holds "),
        ["clients fill the memory"] = new(
            "Clients fill the memory", o => Ailing(o, "client-state"), "warning client-state .* reuse its producers"),

        // Health does not look at transactions. It can only name the partitions that would refuse a marker.
        ["too few replicas are in sync to take any write, a marker included"] = new(
            "A transaction stays open", o => o with { Lagging = [2, 3] }, "failed under-min-isr 3 of 3 partitions"),
        ["two voters are killed"] = new(
            NoController,
            o => o with { Gone = o.VoterIds[1..] },
            "failed quorum nodes {B} and {C} do not answer, so the controllers have no majority: 1 of 3 is left, and 2 "
                + "are needed. Running brokers still serve the partitions that they lead.* Start nodes {B} and {C}. "),
        ["two voters lose power"] = new(
            NoController,
            o => o with { Gone = o.VoterIds[1..], IsSilent = true },
            "failed quorum nodes {B} and {C} do not answer.* A majority may go on without nodes? 1"),
        ["a second voter dies after the first was fenced"] = new(
            NoController,
            o => o with { Gone = o.VoterIds[1..], Fenced = [o.VoterIds[2]] },
            "failed quorum nodes {B} and {C} do not answer, so the controllers have no majority"),
        ["the majority is lost, and a disk has failed"] = new(
            NoController,
            o => o with { Gone = o.VoterIds[1..], First = new(1) { Directories = [Offline()] } },
            "failed quorum nodes {B} and {C} do not answer.* failed log-directories"),
        ["brokers of 0.7.0 lose the majority"] = new(
            NoController,
            o => o with { Gone = o.VoterIds[1..], IsOld = true },
            "failed quorum (nodes 2 and 3 do not answer, and )?no controller is active"),
        ["a split network, from the side that is cut off"] = new(
            NoController,
            o => o with { Isolated = [1], Unreached = [2, 3] },
            "failed quorum nodes (101, )?{B} and {C} do not answer.* may go on without node 1 .* on the other side"),
        ["a split network, from the side with the majority"] = new(
            Failover,
            o => o with { Isolated = [1], Unreached = [1], Fenced = [1] },
            "warning brokers node 1 is down, so only 2 of 3 brokers"),
        ["a split network, from a client that reaches both sides"] = new(
            Failover,
            o => o with { Isolated = [1], Fenced = [1] },
            "warning brokers node 1 is cut off from the controllers, so only 2 of 3 brokers"),
        ["a node is silent"] = new(
            Failover,
            o => Ailing(o, "node-silent", nodeId: 3) with { Gone = [3], Lagging = [3] },
            "warning brokers node 3 does not answer.* node-silent - "),
        ["two brokers cannot reach each other"] = new(
            Failover, o => Ailing(o, "node-unreachable", nodeId: 3) with { Lagging = [3] }, "warning node-unreachable"),
        ["a disk is full"] = new(Failover, o => Ailing(o, "disk-full") with { Lagging = [1] }, "warning disk-full"),
        ["a disk is slow"] = new(Failover, o => Ailing(o, "disk-slow") with { Lagging = [1] }, "warning disk-slow"),
        ["the last in-sync replica is down"] = new(
            "When no in-sync replica is left",
            o => o with { Gone = [3], Fenced = [3], Other = Leaderless(new([3], []), [1, 2]) },
            "failed brokers node 3 is down.* u-0 waits for broker 3, which is down"),
        ["a replica is rebuilt after an unclean election"] = new(
            "After an unclean election", o => o with { Lagging = [3] }, "warning under-replicated 3 of 3 partitions"),
        ["a replica refuses its leader"] = new(
            "A replica refuses its leader",
            o => o with { Lagging = [1], First = new(1) { Troubles = [new(1, new("t", 0)) { RefusesLeader = true }] } },
            "warning refusing-replicas .* t-0 on broker 1"),
        ["an unsynced replica is not back from a crash"] = new(
            Unsynced,
            o => o with { Gone = [3], Fenced = [3], Other = Leaderless(new([], [2, 3]), [1, 2]) },
            "failed brokers node 3 is down.* u-0 waits for broker 3"),
        ["a crash has lost unsynced records"] = new(
            Unsynced,
            o => o with { First = new(1) { Damage = new([new(1, new("t", 0), 5, 10, DamageState.Lost, [])]) } },
            "failed lost-records no replica has an intact copy of t-0 offsets 5 to 9"),
    };

    public static MatrixTheoryData<string, bool> Cases => new(Rows.Keys, [false, true]);

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_cause_comes_first(string outage, bool hasSeparateControllers)
    {
        var (row, voters) = (Rows[outage], hasSeparateControllers ? Separate : Combined);

        var report = ClusterVerdict.Of(row.Strike(new(voters)).ToFacts());

        var expected = row.Expected.Replace("{B}", $"{voters[1]}").Replace("{C}", $"{voters[2]}");
        Assert.Matches($"^{expected}", TextOf(report));
        Assert.DoesNotContain("Describe", TextOf(report), StringComparison.Ordinal);

        // The console shows the checks in their order, and the command by findings.
        Assert.Equal(report.Checks[0].Name, TextOf(report).Split(' ')[1]);
    }

    [Fact]
    public void Every_outage_of_the_manual_has_a_row()
    {
        var manual = File.ReadAllLines(Checkout.PathOf("docs/faults.md"));
        var sections = manual.TakeWhile(line => line != "## Fault tolerance")
            .Where(line => line.StartsWith("### ", StringComparison.Ordinal)).Select(line => line[4..]);

        Assert.Equal(sections.Append(Failover).Order(), Rows.Values.Select(row => row.Section).Distinct().Order());
    }

    [Fact]
    public void A_cluster_without_faults_passes()
    {
        Assert.Equal(HealthStatus.Ok, ClusterVerdict.Of(new ModelledOutage(Combined).ToFacts()).Status);
        Assert.Equal(HealthStatus.Ok, ClusterVerdict.Of(new ModelledOutage(Separate).ToFacts()).Status);
        Assert.Equal(
            HealthStatus.Ok, ClusterVerdict.Of(new ModelledOutage(Separate) { IsOld = true }.ToFacts()).Status);
    }

    [Fact]
    public void A_lost_majority_is_one_finding_with_all_that_follows_from_it()
    {
        var checks = ClusterVerdict.Of(new ModelledOutage(Combined) { Gone = [2, 3] }.ToFacts()).Checks;

        Assert.All(checks.Skip(1), check => Assert.Equal("quorum", check.CausedBy));
        Assert.Equal(
            [
                "2 of 3 partitions have no leader that answers: t-1, t-2",
                "3 of 3 partitions cannot finish writes with acks=all: t-0, t-1, t-2",
                "nodes 2 and 3 do not answer, so only 1 of 3 brokers is running",
            ],
            checks.Skip(1).Take(3).Select(check => check.Reason));
    }

    [Fact]
    public void No_check_of_partitions_passes_on_metadata_that_is_out_of_date()
    {
        var checks = ClusterVerdict.Of(new ModelledOutage(Separate) { Gone = Separate }.ToFacts()).Checks;

        Assert.Equal(["quorum", "metadata", "brokers"], checks.Select(check => check.Name));
        Assert.StartsWith("the metadata is out of date by at least 30 s", checks[1].Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ErrorCode.ClusterAuthorizationFailed, "Give this user Describe")]
    [InlineData(ErrorCode.TopicAuthorizationFailed, "Give this user Describe")]
    [InlineData(ErrorCode.SaslAuthenticationFailed, "Check the login")]
    [InlineData(ErrorCode.RequestTimedOut, "Check that the nodes run, and that this machine reaches them.")]
    [InlineData(ErrorCode.NetworkException, "Check that the nodes run, and that this machine reaches them.")]
    public void Rights_are_advised_only_after_a_refusal(ErrorCode error, string advice) =>
        Assert.StartsWith(advice, Unanswered.Check("any", new(error)).Advice, StringComparison.Ordinal);

    [Fact]
    public void A_throttle_alone_or_a_short_burst_is_no_warning()
    {
        var first = Throttled(new(1) { Capacity = Full() with { Seconds = 1 } });

        var report = ClusterVerdict.Of(new ModelledOutage(Combined) { First = first }.ToFacts());

        Assert.Equal(HealthStatus.Ok, report.Status);
        Assert.Contains(report.Checks, check => check.Name == "throttle");
    }

    [Fact]
    public void Stuck_writes_are_a_consequence_of_a_lost_majority()
    {
        var report = ClusterVerdict.Of(Ailing(new(Combined) { Gone = [2, 3] }, "write-stuck").ToFacts());

        Assert.Equal("quorum", report.Checks.Single(check => check.Name == "write-stuck").CausedBy);
    }

    [Fact]
    public void A_user_who_is_refused_learns_that_topics_may_be_hidden()
    {
        var report = ClusterVerdict.Of(new ModelledOutage(Combined) { IsRefused = true }.ToFacts());

        Assert.EndsWith("may see topics", report.Checks.Single(check => check.Name == "offline").Reason);
    }

    private static string TextOf(CheckReport report)
    {
        var text = new StringWriter();
        report.Write(isJson: false, text);
        return string.Join(' ', $"{text}".Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
    }

    private static ModelledOutage Ailing(ModelledOutage outage, string kind, int nodeId = 1) =>
        outage with { First = new(1) { Ailments = [new(nodeId, kind, $"node {nodeId} has a fault")] } };

    private static BrokerFacts Throttled(BrokerFacts broker) =>
        broker with { Throttles = [new() { Key = Throttle.LeaderKey, BytesPerSecond = 1e6, Work = "replicas" }] };

    private static BrokerCapacity Full() => new(1, "It is at its limit.")
    {
        Seconds = 15,
        Nearest = "cores",
        Resources = [new("cores", null, 1, 0.95, "")],
    };

    private static LogDirectoryDescription Offline() => new(1, "/data", ErrorCode.KafkaStorageError, -1, -1, []);

    private static PartitionState Leaderless(LeaderCandidates candidates, int[] running)
    {
        var partition = new PartitionMetadata(0, -1, 0, [2, 3], [], []);
        return new(partition) { Outage = new(partition, candidates, running, []) };
    }

    /// <param name="Section">The heading in the manual.</param>
    /// <param name="Strike">The faults.</param>
    /// <param name="Expected">How the output begins, as a regular expression with single spaces.</param>
    private sealed record Row(string Section, Func<ModelledOutage, ModelledOutage> Strike, string Expected);
}
