using FastLog.Client;
using FastLog.Operations.Balancing;
using FastLog.Operations.Moves;
using static FastLog.Server.Tests.Balancing.ModelCluster;

namespace FastLog.Server.Tests.Balancing;

[Trait("Speed", "Slow")]
public sealed class AutoBalancerTests(ITestOutputHelper output)
{
    // Each round plays days of a cluster. Change both after a change to the planners, to see more of them.
    private const int Seed = 1;
    private const int RoundsCount = 20;

    [Fact]
    public void A_new_broker_is_filled_in_several_plans_and_then_leads_its_share()
    {
        var cluster = Of(4, usedCount: 3, partitionsCount: 120);

        cluster.Run(Hour);

        Assert.All(cluster.Brokers, broker => Assert.Equal(60, cluster.HeldBy(broker.Id)));
        Assert.Equal(2, cluster.Begun.Count(plan => plan.Text == "filling broker 4"));
        Assert.InRange(cluster.Partitions.Count(one => one.Replicas[0] == 4), 22, 38);
        Assert.Equal(BalancingState.Idle, cluster.Status.State);
    }

    [Fact]
    public void A_broker_is_replaced_when_its_time_is_over_whichever_controller_is_active()
    {
        var cluster = Of(4, usedCount: 4, partitionsCount: 12);
        cluster[4].IsRunning = false;

        cluster.Run(14 * Minute);
        Assert.Empty(cluster.Begun);
        Assert.Equal("waiting for broker 4 to come back", cluster.Status.Text);
        cluster.FailOver();
        cluster.Run(3 * Minute);

        Assert.Equal(0, cluster.HeldBy(4));
    }

    [Fact]
    public void A_broker_that_comes_back_in_time_or_may_stay_away_is_not_replaced()
    {
        var cluster = Of(4, usedCount: 4, partitionsCount: 12);
        for (var round = 0; round < 5; round++)
        {
            cluster[4].IsRunning = !cluster[4].IsRunning;
            cluster.Run(cluster[4].IsRunning ? Minute : 14 * Minute);
        }

        cluster.Settings = cluster.Settings with { BrokerGoneMs = -1 };
        cluster.Run(Hour);

        Assert.Empty(cluster.Begun);
    }

    [Fact]
    public void A_broker_that_does_not_keep_up_is_no_replacement()
    {
        var cluster = Of(5, usedCount: 5, partitionsCount: 20);
        (cluster[1].IsRunning, cluster[3].Lags) = (false, true);

        cluster.Run(20 * Minute);

        Assert.Equal((0, 8), (cluster.HeldBy(1), cluster.HeldBy(3)));
    }

    [Fact]
    public void The_replicas_of_a_failed_directory_are_replaced_and_no_others()
    {
        var cluster = Of(3, usedCount: 3, partitionsCount: 12);
        cluster.Partitions[0].Offline = cluster.Partitions[1].Offline = [2];
        cluster.Run(14 * Minute);
        Assert.Empty(cluster.Begun);

        cluster.Run(Hour);

        Assert.Equal("replacing the offline replicas of broker 2", cluster.Begun[0].Text);
        Assert.Equal([0, 1], cluster.Begun[0].Moves.Select(move => move.Index));
        Assert.Equal(BalancingState.Idle, cluster.Status.State);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_failed_directory_whose_replicas_cannot_be_replaced_is_told(int replicasCount)
    {
        var cluster = Of(3, usedCount: 3, partitionsCount: 6, replicasCount);
        cluster.Partitions[0].Offline = [1];

        cluster.Run(20 * Minute);

        Assert.StartsWith("some replicas of broker 1 cannot", cluster.Status.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_plan_is_cancelled_when_the_directory_of_a_new_replica_fails()
    {
        var cluster = Of(4, usedCount: 3, partitionsCount: 12);
        cluster.Copies = false;
        cluster.Run(5 * Minute);
        cluster.Partitions[cluster.Plan!.Moves[0].Index].Offline = [4];

        cluster.Run(20 * Minute);

        Assert.Equal(["a log directory of broker 4 is gone"], cluster.Cancelled);
    }

    [Fact]
    public void A_replica_that_never_catches_up_is_told_and_holds_up_no_other_partition()
    {
        var cluster = Of(4, usedCount: 3, partitionsCount: 12);
        cluster[3].Lags = true;

        cluster.Run(Hour / 2);

        Assert.NotEqual(0, cluster.HeldBy(4));
        Assert.Equal("t-1 cannot move: its replica on broker 3 does not catch up", cluster.Status.Text);
    }

    [Fact]
    public void Nothing_is_left_that_balancing_by_hand_would_copy()
    {
        var random = new Random(Seed);
        for (var round = 0; round < RoundsCount; round++)
        {
            var cluster = RandomCluster(random);
            cluster.Brokers.ForEach(broker => broker.DiskBytes = 1L << 50);
            cluster.Partitions.ForEach(one => one.IsExcluded = false);

            cluster.Leap(days: 4);

            var planned = BalancePlanner.Plan(
                cluster.Brokers.ConvertAll(broker => new PlacedBroker(broker.Id, broker.Rack)),
                cluster.Partitions.ConvertAll(one => new PlacedPartition(one.Key, one.Replicas, one.SizeInBytes)));
            Assert.All(planned, (one, index) => Assert.Empty(one.Replicas.Except(cluster.Partitions[index].Replicas)));
        }
    }

    [Fact]
    public void What_cannot_be_replaced_or_relieved_is_told()
    {
        var cluster = Of(3, usedCount: 3, partitionsCount: 6, replicasCount: 3);
        cluster[1].DiskBytes = 6500;
        cluster.Run(10 * Minute);
        Assert.Equal(BalancingState.Stuck, cluster.Status.State);
        Assert.StartsWith("a disk of broker 1 is more than 85% full", cluster.Status.Text, StringComparison.Ordinal);

        cluster[3].IsRunning = false;
        cluster.Run(20 * Minute);
        Assert.StartsWith("some replicas of broker 3 cannot", cluster.Status.Text, StringComparison.Ordinal);
        Assert.Empty(cluster.Begun);
    }

    [Fact]
    public void A_full_disk_is_relieved_and_not_filled_again()
    {
        var cluster = Of(3, usedCount: 3, partitionsCount: 30);
        cluster[1].DiskBytes = 20_500;

        cluster.Run(3 * Hour);

        Assert.Equal(15, cluster.HeldBy(1));
        Assert.Equal(BalanceGoal.Relieve, Assert.Single(cluster.Begun, plan => plan.Goal != BalanceGoal.Lead).Goal);
    }

    [Fact]
    public void Leaders_follow_the_bytes_written_and_ignore_noise()
    {
        var cluster = Of(3, usedCount: 3, partitionsCount: 18, replicasCount: 3);
        var hot = cluster.Partitions.FindAll(one => one.Replicas[0] == 1);
        hot.ForEach(one => one.BytesPerSecond = 10e6);
        cluster.Run(10 * Minute);
        Assert.Equal([2, 2, 2], hot.CountBy(one => one.Replicas[0]).Select(led => led.Value));

        var random = TestSeed.Begin(output);
        for (var hour = 0; hour < 5; hour++)
        {
            hot.ForEach(one => one.BytesPerSecond = random.Next(9_000_000, 11_000_000));
            cluster.Run(Hour);
        }

        Assert.Single(cluster.Begun);
    }

    [Fact]
    public void Nothing_begins_while_an_operator_moves_and_the_broker_that_was_emptied_stays_so_for_a_day()
    {
        var cluster = Of(4, usedCount: 4, partitionsCount: 16, replicasCount: 1);
        cluster.Run(Minute);
        cluster.Copies = false;
        cluster.Partitions.FindAll(one => one.Replicas[0] == 4).ForEach(one => one.MoveTo(1));
        cluster.Run(Hour);
        Assert.Equal("waiting for an operator's reassignment to end", cluster.Status.Text);

        cluster.Copies = true;
        cluster.FailOver();
        cluster.Run(22 * Hour);
        Assert.Equal(0, cluster.HeldBy(4));
        Assert.DoesNotContain(cluster.Begun.SelectMany(plan => plan.Moves), move => move.Index % 4 == 3);

        cluster.Run(2 * Hour);
        Assert.Equal(4, cluster.HeldBy(4));
    }

    [Theory]
    [InlineData(BalanceGoal.Fill)]
    [InlineData(BalanceGoal.Replace)]
    public void Moves_that_an_operator_cancels_are_not_begun_again(BalanceGoal goal)
    {
        var cluster = Of(4, usedCount: goal == BalanceGoal.Fill ? 3 : 4, partitionsCount: 12);
        (cluster.Copies, cluster[4].IsRunning) = (false, goal == BalanceGoal.Fill);
        cluster.Run(20 * Minute);
        Assert.Equal(goal, cluster.Plan!.Goal);

        cluster.Partitions.ForEach(one => one.Cancel());
        cluster.Run(2 * Hour);

        Assert.Single(cluster.Begun);
    }

    [Theory]
    [InlineData("automatic balancing was turned off")]
    [InlineData("broker 4 was cordoned")]
    [InlineData("broker 4 is gone")]
    [InlineData("a disk of broker 4 is more than 85% full")]
    public void The_next_controller_cancels_a_plan_that_no_longer_fits(string why)
    {
        var cluster = Of(4, usedCount: 3, partitionsCount: 12);
        cluster.Copies = false;
        cluster.Run(5 * Minute);
        cluster.FailOver();

        cluster.Settings = cluster.Settings with { IsEnabled = !why.EndsWith("off", StringComparison.Ordinal) };
        cluster[4].IsCordoned = why.EndsWith("cordoned", StringComparison.Ordinal);
        cluster[4].IsRunning = !why.EndsWith("gone", StringComparison.Ordinal);
        cluster[4].DiskBytes = why.EndsWith("full", StringComparison.Ordinal) ? 1000 : cluster[4].DiskBytes;
        cluster.Run(20 * Minute);

        Assert.Equal([why], cluster.Cancelled);
        Assert.Equal(0, cluster.HeldBy(4));
    }

    [Fact]
    public void A_late_plan_is_stuck_until_its_throttle_is_raised()
    {
        var cluster = Of(4, usedCount: 3, partitionsCount: 12);
        cluster.Copies = false;
        cluster.Run(15 * Minute);
        Assert.Equal(BalancingState.Stuck, cluster.Status.State);

        cluster.Settings = cluster.Settings with { ThrottleBytesPerSecond = 5_000_000 };
        cluster.Run(Minute);

        Assert.Equal((5_000_000, BalancingState.Moving), (cluster.Plan!.ThrottleBytesPerSecond, cluster.Status.State));
    }

    [Theory]
    [InlineData("nonsense")]
    [InlineData("{}")]
    [InlineData("""
        {"goal":"Fill","text":"","moves":[null],"copyBytes":0,"throttleBytesPerSecond":1,"throttledBrokers":[]}
        """)]
    public void A_text_that_is_no_plan_counts_as_none(string text) => Assert.Null(BalancePlan.Parse(text));

    [Fact]
    public void Whatever_happens_all_plans_are_sound_and_the_cluster_comes_to_rest()
    {
        var random = new Random(Seed);
        for (var round = 0; round < RoundsCount; round++)
        {
            var cluster = RandomCluster(random);
            for (var change = 0; change < 12; change++)
            {
                Disturb(cluster, random);
                cluster.Run(random.Next(1, 12) * Minute);
            }

            cluster.Copies = true;
            cluster.Run(Hour);
            // Longer than any rest, which would hide a move back.
            cluster.Leap(days: 6);
            var begunCount = cluster.Begun.Count;
            cluster.Leap(days: 2);

            Assert.Equal(begunCount, cluster.Begun.Count);
        }
    }

    [Fact]
    public void Any_layout_ends_with_no_replica_on_a_gone_broker_and_no_broker_nearly_empty()
    {
        var random = new Random(Seed);
        for (var round = 0; round < RoundsCount; round++)
        {
            var count = random.Next(4, 9);
            var cluster = Of(count, random.Next(3, count + 1), random.Next(20, 60), random.Next(2, 4));
            cluster.Partitions.ForEach(one => one.SizeInBytes = random.NextInt64(1L << random.Next(33)));
            cluster.Brokers.ForEach(broker => broker.DiskBytes = 1L << 50);
            cluster.Settings = cluster.Settings with { ThrottleBytesPerSecond = 50 << 20 };
            cluster[1].IsRunning = false;

            cluster.Run(Hour);
            cluster.Leap(days: 1);

            var held = cluster.Brokers.ConvertAll(broker => cluster.HeldBy(broker.Id));
            Assert.Equal(0, held[0]);
            Assert.True(held[1..].Min() + 1 >= 0.8 * held[1..].Average(), string.Join(' ', held));
        }
    }

    private static ModelCluster RandomCluster(Random random)
    {
        var count = random.Next(3, 8);
        var cluster = Of(count, random.Next(3, count + 1), random.Next(1, 40), random.Next(1, 4));
        var racksCount = random.Next(1, 4);
        foreach (var broker in cluster.Brokers)
        {
            (broker.Rack, broker.DiskBytes) = ($"r{random.Next(racksCount)}", random.NextInt64(8L << 30, 40L << 30));
        }

        foreach (var partition in cluster.Partitions)
        {
            partition.SizeInBytes = random.Next(1 << 30);
            partition.BytesPerSecond = random.Next(1 << random.Next(26));
            partition.IsExcluded = random.Next(10) == 0;
        }

        cluster.Settings = cluster.Settings with { ThrottleBytesPerSecond = 20 << 20 };
        return cluster;
    }

    private static void Disturb(ModelCluster cluster, Random random)
    {
        var broker = cluster.Brokers[random.Next(cluster.Brokers.Count)];
        var partition = cluster.Partitions[random.Next(cluster.Partitions.Count)];
        int[] running = [.. cluster.Brokers.Where(one => one.IsRunning).Select(one => one.Id)];
        random.Shuffle(running);
        Action[] changes =
        [
            () => broker.IsRunning = !broker.IsRunning,
            () => broker.IsCordoned = !broker.IsCordoned,
            () => cluster.Copies = !cluster.Copies,
            () => partition.SizeInBytes *= 4,
            () => partition.MoveTo(running.Length > 0 ? [.. running.Take(2)] : partition.Replicas),
            partition.Cancel,
            cluster.FailOver,
        ];
        changes[random.Next(changes.Length)]();
    }
}
