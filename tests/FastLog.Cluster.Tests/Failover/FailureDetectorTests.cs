using FastLog.Cluster.Failover;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Tests.Failover;

/// <summary>Three nodes that are brokers and voters; node 1 is the active controller.</summary>
public sealed class FailureDetectorTests
{
    private readonly HashSet<(int From, int To)> _cuts = [];
    private Node[] _nodes = [];
    private long _ticksCount;

    public FailureDetectorTests() => Begin(new DetectionTimes());

    [Fact]
    public void A_node_that_two_others_miss_is_silent_and_the_quorum_does_not_wait_for_it()
    {
        At(1).IsPaused = true;

        Assert.InRange(RunUntil(() => Seen(by: 2) == "1 Silent"), 1_200, 1_400);
        Assert.Equal([1], At(2).Verdict.AbsentVoters);
    }

    [Fact]
    public void A_silence_may_be_a_pause_for_five_seconds()
    {
        At(1).IsPaused = true;
        RunUntil(() => Seen(by: 2) == "1 Silent");

        Assert.Equal(5_000, RunUntil(() => !At(2).Verdict.Ailments.Lasting.Single().IsBrief));
    }

    [Theory]
    [InlineData(600, false)]
    [InlineData(1_500, true)]
    public void A_fault_that_changes_its_kind_is_no_new_pause(int wellMs, bool isBrief)
    {
        var probation = new Probation();
        probation.Follow(new(1, AilmentKind.Unreachable), 0);
        probation.Follow(new(1, AilmentKind.Unreachable), 2_000);
        probation.Follow(null, 2_000 + wellMs);
        probation.Follow(new(1, AilmentKind.Silent), 2_100 + wellMs);
        probation.Follow(new(1, AilmentKind.Silent), 5_000);

        Assert.Equal(isBrief, probation.Ailment!.IsBrief);
    }

    [Fact]
    public void A_node_is_in_the_minority_while_most_voters_are_unheard_and_may_be_alive()
    {
        At(2).IsPaused = true;
        Run(2_000);
        Assert.False(At(1).Verdict.Rivals.Includes(2));
        At(3).IsPaused = true;
        Run(2_000);
        Assert.True(At(1).Verdict.Rivals.Includes(2));

        At(1).Detector.OnRefused(3);
        Run(FailureDetector.TickMs);

        Assert.False(At(1).Verdict.Rivals.Includes(2));
    }

    [Fact]
    public void A_voter_whose_port_no_longer_refuses_may_run_again()
    {
        At(2).IsPaused = At(3).IsPaused = true;
        At(1).Detector.OnRefused(3);

        Assert.Equal(4_000, RunUntil(() => At(1).Verdict.Rivals.Includes(3)));
    }

    [Fact]
    public void Anyone_is_a_rival_while_a_live_peer_has_long_had_newer_metadata()
    {
        At(2).MetadataOffset = 7;
        Assert.InRange(RunUntil(() => At(1).Verdict.Rivals.IsAnyone), 1_000, 1_300);

        At(2).IsPaused = true;
        Run(2_000);

        Assert.False(At(1).Verdict.Rivals.IsAnyone);
    }

    [Fact]
    public void Nobody_is_silent_on_the_word_of_one_node()
    {
        At(2).IsPaused = At(3).IsPaused = true;

        Run(10_000);

        Assert.Equal("", Seen(by: 1));
    }

    [Fact]
    public void A_judge_does_not_count_the_time_in_which_it_stood_still_or_was_stalled()
    {
        Array.ForEach(_nodes, node => node.IsPaused = true);
        Run(10_000);
        At(1).IsPaused = At(2).IsPaused = false;
        Run(1_000);
        At(1).IsStalled = true;
        Run(10_000);

        Assert.Equal(("", ""), (Seen(by: 1), Seen(by: 2)));
    }

    [Fact]
    public void After_a_pause_that_passed_the_others_are_more_patient_for_a_while()
    {
        Pause(3, 900);
        Pause(3, 1_600);
        Assert.Empty(At(1).Verdict.Ailments.All);

        Run(31_000);
        At(3).IsPaused = true;
        Assert.InRange(RunUntil(() => Seen(by: 1) == "3 Silent"), 1_200, 1_400);
    }

    [Fact]
    public void A_node_that_flaps_is_taken_back_later_each_time_until_it_is_forgiven()
    {
        var seconds = Enumerable.Range(0, 7).Select(_ => Flap()).ToList();
        Run(300_000);

        Assert.Equal([1, 2, 4, 8, 16, 30, 30, 1], seconds.Append(Flap()));

        long Flap()
        {
            Pause(3, 5_000);
            return (RunUntil(() => At(1).Verdict.Ailments.All.Count == 0) + 500) / 1_000;
        }
    }

    [Theory]
    [InlineData(1, 2, 2)]
    [InlineData(1, 3, 3)]
    [InlineData(2, 3, 3)]
    public void Of_two_brokers_that_are_cut_apart_one_steps_back_and_not_the_controller(int one, int other, int chosen)
    {
        _cuts.UnionWith([(one, other), (other, one)]);

        Run(2_200);

        Assert.Equal($"{chosen} Unreachable", Seen(by: 1));
    }

    [Fact]
    public void A_broker_that_nobody_can_connect_to_steps_back_unless_it_says_that_it_is_stalled()
    {
        _cuts.UnionWith([(2, 1), (3, 1)]);
        At(1).IsStalled = true;
        Run(5_000);
        Assert.Equal("", Seen(by: 2));

        At(1).IsStalled = false;
        Run(2_200);

        Assert.All(_nodes, node => Assert.Equal("1 Unreachable", Seen(node.Id)));
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    [InlineData(2, 1)]
    [InlineData(1, 2)]
    public void A_connection_that_comes_back_late_is_held_against_the_node_that_was_away(int from, int to)
    {
        _cuts.UnionWith([(2, 1), (2, 3), (1, 2), (3, 2)]);
        Run(5_000);

        _cuts.RemoveWhere(cut => cut != (from, to));
        Run(3_000);

        Assert.Equal("2 Unreachable", Seen(by: 1));
    }

    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(1, 3, false)]
    [InlineData(2, 1, false)]
    [InlineData(2, 3, false)]
    [InlineData(3, 1, false)]
    [InlineData(3, 2, false)]
    [InlineData(1, 3, true)]
    [InlineData(2, 1, true)]
    [InlineData(3, 2, true)]
    public void A_deaf_broker_steps_back_even_when_another_has_just_started(int deaf, int started, bool isFenced)
    {
        Follow(fencedId: started);
        Follow(isFenced ? started : null);
        At(deaf).IsDeaf = true;

        RunUntil(() => Seen(by: started) != "");

        Assert.Equal($"{deaf} Unreachable", Seen(by: started));
        Run(2_000);
        Assert.All(_nodes.Where(node => !node.IsDeaf), node => Assert.Equal($"{deaf} Unreachable", Seen(node.Id)));
    }

    [Fact]
    public void A_broker_does_not_count_as_deaf_for_a_cut_that_was_blamed_on_another()
    {
        Begin(new DetectionTimes(), nodesCount: 5);
        _cuts.UnionWith([(5, 2), (2, 5), (5, 4), (4, 5), (2, 3), (3, 2)]);

        RunUntil(() => Seen(by: 1) != "");

        // Once broker 5 is chosen, nothing tells 2 from 3, and the higher id steps back.
        Assert.Equal([3, 5], At(1).Verdict.Ailments.Lasting.Select(one => one.NodeId).Order());
    }

    [Fact]
    public void Brokers_that_have_never_reached_each_other_do_not_step_back_for_that()
    {
        Follow(fencedId: 3);
        Follow(fencedId: null);
        _cuts.UnionWith([(2, 3), (3, 2)]);

        Run(10_000);

        Assert.All(_nodes, node => Assert.Equal("", Seen(node.Id)));
    }

    [Fact]
    public void A_node_that_hears_nobody_knows_that_it_is_cut_off()
    {
        _cuts.UnionWith([(2, 1), (3, 1), (1, 2), (1, 3)]);

        Run(2_000);

        Assert.Equal([2, 3], At(1).Verdict.CutOffFrom);
        Assert.Equal("", Seen(by: 1));
    }

    [Theory]
    [InlineData(3_000, 5, 5, 1_000, "1 SlowDisk")]
    [InlineData(300, 5, 5, 4_000, "")]
    [InlineData(300, 5, 5, 5_500, "1 SlowDisk")]
    [InlineData(90, 1, 1, 20_000, "")]
    [InlineData(3_000, 1_000, 500, 20_000, "")]
    [InlineData(3_000, 3_000, 5, 20_000, "")]
    [InlineData(3_000, -1, -1, 20_000, "")]
    public void A_disk_is_slow_only_beside_quick_ones(int first, int second, int third, int forMs, string expected)
    {
        (At(1).SyncMs, At(2).SyncMs, At(3).SyncMs) = (first, second, third);

        Run(forMs);

        Assert.All(_nodes, node => Assert.Equal(expected, Seen(node.Id)));
        Assert.Equal(expected.Length > 0, At(1).Verdict.MustResign);
    }

    [Fact]
    public void A_disk_is_not_slow_while_it_is_busy()
    {
        (At(1).SyncMs, At(2).SyncMs, At(3).SyncMs, At(3).IsDiskBusy) = (5, 5, 1_500, true);
        Run(10_000);
        Assert.Equal("", Seen(by: 1));

        At(3).IsDiskBusy = false;
        Run(1_000);
        Assert.Equal("3 SlowDisk", Seen(by: 1));
    }

    [Fact]
    public void A_slow_controller_stays_while_the_quorum_cannot_do_without_it()
    {
        foreach (var node in _nodes)
        {
            node.Detector.Follow([.. _nodes.Select(one => new Member(one.Id, IsServing: true, IsVoter: one.Id == 1))]);
        }

        (At(1).SyncMs, At(2).SyncMs, At(3).SyncMs) = (3_000, 5, 5);

        Run(3_000);

        Assert.Equal("1 SlowDisk", Seen(by: 1));
        Assert.False(At(1).Verdict.MustResign);
        Assert.Empty(At(2).Verdict.AbsentVoters);
    }

    [Fact]
    public void The_last_disk_to_recover_from_a_stall_of_all_is_not_slow()
    {
        (At(1).SyncMs, At(2).SyncMs, At(3).SyncMs) = (2_500, 2_500, 2_500);
        Run(100);
        (At(2).SyncMs, At(3).SyncMs) = (2_000, 2_000);
        Run(3_500);

        (At(2).SyncMs, At(3).SyncMs) = (5, 5);
        Run(3_500);

        Assert.Empty(At(2).Verdict.Ailments.All);
    }

    [Fact]
    public void An_ailing_node_that_misses_metadata_is_out_of_date_until_it_has_it()
    {
        (At(1).SyncMs, At(2).SyncMs, At(3).SyncMs) = (5, 5, 3_000);
        At(1).MetadataOffset = 7;
        Run(1_500);
        Assert.Equal([false, false, true], _nodes.Select(node => node.Verdict.IsOutOfDate));

        At(3).MetadataOffset = 7;
        Run(100);

        Assert.False(At(3).Verdict.IsOutOfDate);
    }

    [Fact]
    public void Timeouts_that_the_operator_has_set_hold()
    {
        Begin(new DetectionTimes { SessionTimeoutMs = 9_000, LagMsMax = 30_000, FetchTimeoutMs = 2_000 });
        At(1).IsPaused = true;
        Assert.InRange(RunUntil(() => Seen(by: 2) == "1 Silent"), 9_000, 9_200);
        Assert.Empty(At(2).Verdict.AbsentVoters);

        At(1).IsPaused = false;
        (At(1).SyncMs, At(2).SyncMs, At(3).SyncMs) = (3_000, 5, 5);
        Assert.InRange(RunUntil(() => Seen(by: 2) == "1 SlowDisk"), 30_000, 30_300);
    }

    [Theory]
    [InlineData(null, 3_000)]
    [InlineData(2_000L, 3_000)]
    [InlineData(9_000L, 9_000)]
    public void A_controller_is_stuck_until_its_work_moves_and_gets_longer_next_time(long? fetchMs, long limitMs)
    {
        Begin(new DetectionTimes { FetchTimeoutMs = fetchMs });
        At(1).IsBlocked = At(3).IsPaused = true;
        Assert.Equal(limitMs, RunUntil(() => At(1).Verdict.IsStuck));
        Run(60_000);
        Assert.True(At(1).Verdict.IsStuck);

        At(1).IsBlocked = false;
        Assert.Equal(FailureDetector.TickMs, RunUntil(() => !At(1).Verdict.IsStuck));

        At(1).IsBlocked = true;
        Assert.Equal(2 * limitMs, RunUntil(() => At(1).Verdict.IsStuck));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_controller_stays_while_no_voter_would_do_better(int nodesCount)
    {
        Begin(new DetectionTimes(), nodesCount);
        Array.ForEach(_nodes, node => node.IsBlocked = true);

        Run(60_000);

        Assert.DoesNotContain(_nodes, node => node.Verdict.IsStuck);
    }

    [Fact]
    public void Work_that_aged_in_a_pause_of_the_process_is_not_stuck()
    {
        At(1).IsBlocked = true;
        Pause(1, 20_000);
        Run(2_000);

        Assert.False(At(1).Verdict.IsStuck);
    }

    [Theory]
    [InlineData(3_000, 5, 5, 0)]
    [InlineData(900, 800, 700, 8_000)]
    [InlineData(9_000, 9_000, 9_000, 20_000)]
    public void A_controller_gets_more_time_while_most_disks_are_slow(int first, int second, int third, int graceMs)
    {
        (At(1).SyncMs, At(2).SyncMs, At(3).SyncMs, At(1).IsBlocked) = (first, second, third, true);

        Assert.Equal(3_000 + graceMs, RunUntil(() => At(1).Verdict.IsStuck));
        Assert.All(_nodes, node => Assert.Equal(graceMs, node.Verdict.QuorumGraceMs));

        At(2).IsPaused = At(3).IsPaused = true;
        Run(1_000);
        Assert.Equal(0, At(1).Verdict.QuorumGraceMs);
    }

    private void Begin(DetectionTimes times, int nodesCount = 3)
    {
        _ticksCount = 0;
        _nodes = [.. Enumerable.Range(1, nodesCount).Select(id => new Node(id, new FailureDetector(id, times)))];
        Follow(fencedId: null);
        Run(1_000);
    }

    // A fenced broker and the others forget that they have reached each other.
    private void Follow(int? fencedId)
    {
        foreach (var node in _nodes)
        {
            node.Detector.Follow([.. _nodes.Select(one => new Member(one.Id, one.Id != fencedId, IsVoter: true))]);
        }
    }

    private Node At(int id) => _nodes[id - 1];

    private string Seen(int by) =>
        string.Join(", ", At(by).Verdict.Ailments.Lasting.Select(one => $"{one.NodeId} {one.Kind}"));

    private void Pause(int id, int durationMs)
    {
        At(id).IsPaused = true;
        Run(durationMs);
        At(id).IsPaused = false;
        Run(FailureDetector.TickMs);
    }

    private long RunUntil(Func<bool> holds)
    {
        var passedMs = 0;
        for (; !holds() && passedMs < 100_000; passedMs += FailureDetector.TickMs)
        {
            Run(FailureDetector.TickMs);
        }

        return passedMs;
    }

    // A cut stops the pulses that one node sends to another, and so their answers.
    private void Run(int durationMs)
    {
        for (var tick = 0; tick < durationMs / FailureDetector.TickMs; tick++)
        {
            _ticksCount++;
            var awake = _nodes.Where(node => !node.IsPaused).ToList();
            awake.ForEach(node => node.Tick(_ticksCount));
            foreach (var from in awake)
            {
                foreach (var to in awake.Where(to => to != from && !to.IsDeaf && !_cuts.Contains((from.Id, to.Id))))
                {
                    to.Detector.OnPulse(from.Pulse);
                    if (!from.IsDeaf)
                    {
                        from.Detector.OnPulse(to.Pulse, PulseRoute.Broker);
                        from.Detector.OnPulse(to.Pulse, PulseRoute.Controller);
                    }
                }
            }
        }
    }

    private sealed record Node(int Id, FailureDetector Detector)
    {
        public bool IsPaused { get; set; }

        public bool IsStalled { get; set; }

        public bool IsBlocked { get; set; }

        public bool IsDeaf { get; set; }

        public bool IsDiskBusy { get; set; }

        public int SyncMs { get; set; } = -1;

        public long MetadataOffset { get; set; }

        public NodePulse Pulse { get; private set; } = new();

        public Verdict Verdict { get; private set; } = Verdict.AllWell;

        public void Tick(long number)
        {
            var passedMs = (number - Pulse.Number) * FailureDetector.TickMs;
            var stuckMs = IsBlocked ? Pulse.StuckMs + (int)passedMs : 0;
            Pulse = new() { NodeId = Id, Number = number, IsStalled = IsStalled, MetadataOffset = MetadataOffset };
            Pulse.StuckMs = stuckMs;
            var disk = Pulse.Disks.Add();
            (disk.HoldsMetadata, disk.SyncMs, disk.IsBusy) = (true, SyncMs, IsDiskBusy);
            Verdict = Detector.Judge(Pulse, passedMs, controllerId: 1);
        }
    }
}
