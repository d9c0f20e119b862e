using FastLog.Broker.Producers;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Producers;

/// <summary>Which partitions are verified ahead of their batches, and for how long that counts.</summary>
public sealed class UsualPartitionsTests
{
    private static readonly TopicPartition Partition = new("t", 0);

    private readonly UsualPartitions _usual = new();
    private readonly TransactionGuard _guard = new(0, 0, 0);

    [Fact]
    public void A_confirmation_counts_only_for_its_guard_and_leader_epoch()
    {
        Assert.False(_usual.Use(Partition, _guard, (0, 0)));
        Assert.False(_usual.Use(Partition, _guard, (0, 0)));

        _usual.Confirm(Partition, _guard, (0, 0));

        Assert.True(_usual.Use(Partition, _guard, (0, 0)));
        Assert.False(_usual.Use(Partition, _guard, (2, 0)));
        Assert.False(_usual.Use(Partition, _guard, (0, 2)));
        Assert.False(_usual.Use(Partition, new TransactionGuard(0, 0, 0), (0, 0)));
    }

    [Fact]
    public void A_partition_without_batches_is_forgotten()
    {
        var other = new TopicPartition("t", 1);
        _usual.Use(other, _guard, (0, 0));
        for (var i = 0; i < 2 * UsualPartitions.GuessesMax; i++)
        {
            _usual.Use(Partition, _guard, (0, 0));
            var guessed = _usual.Guess();

            Assert.Contains(Partition, guessed);
            Assert.Equal(i < UsualPartitions.GuessesMax, guessed.Contains(other));
        }
    }

    [Fact]
    public void The_partitions_are_bounded()
    {
        for (var i = 0; i <= UsualPartitions.CountMax; i++)
        {
            _usual.Use(new TopicPartition("t", i), _guard, (0, 0));
        }

        Assert.Equal(UsualPartitions.CountMax, _usual.Guess().Count);
    }
}
