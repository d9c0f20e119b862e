using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

/// <summary>Broker 1 leads "t", which lies on brokers 1, 2 and 3.</summary>
public sealed class StepBackTests
{
    private readonly TestCluster _cluster = new(brokers: 0);

    [Theory]
    [InlineData("2", new[] { 1 }, "2: 2 3")]
    [InlineData("2", new[] { 3 }, "1: 1 2")]
    [InlineData("1", new[] { 1, 2 }, "3: 3")]
    [InlineData("2", new[] { 1, 2 }, "3: 1 2 3")]
    [InlineData("3", new[] { 1 }, "2: 1 2 3")]
    [InlineData("1", new[] { 1, 2, 3 }, "1: 1 2 3")]
    public void A_well_replica_leads_and_the_isr_keeps_its_minimum(string insyncMin, int[] ailing, string expected)
    {
        Create(insyncMin);

        Assert.Equal(expected, StepBack([.. ailing.Select(id => new Ailment(id, AilmentKind.SlowDisk))]));
    }

    [Fact]
    public void The_minimum_in_a_brokers_file_counts_although_the_controller_lacks_it()
    {
        Create(insyncMin: null);

        Assert.Equal("2: 1 2 3", StepBack(new Ailment(1, AilmentKind.SlowDisk) { InsyncReplicasMin = 3 }));
    }

    [Fact]
    public void A_full_disk_concerns_only_the_replicas_on_it()
    {
        Create("2");
        var full = new Ailment(1, AilmentKind.FullDisk);

        Assert.Equal("1: 1 2 3", StepBack(full with { DirectoryId = Guid.NewGuid() }));
        Assert.Equal("2: 2 3", StepBack(full with { DirectoryId = TestCluster.Registration(1).LogDirectoryIds[0] }));
    }

    [Fact]
    public void A_short_pause_moves_the_leader_but_leaves_two_in_sync()
    {
        Create("1");
        var paused = new Ailment(1, AilmentKind.Silent) { IsBrief = true };

        Assert.Equal("2: 2 3", StepBack(paused));
        Assert.Equal("3: 2 3", StepBack(paused with { NodeId = 2 }));
        Assert.Equal("3: 3", StepBack(paused with { NodeId = 2, IsBrief = false }));
    }

    [Fact]
    public void What_is_over_moves_nothing()
    {
        Create("2");

        Assert.Equal("1: 1 2 3", StepBack(new Ailment(1, AilmentKind.Silent) { IsOver = true }));
    }

    [Fact]
    public void A_partition_with_a_replica_on_a_broker_without_pulses_keeps_its_timeouts()
    {
        Create("2", withoutPulses: 3);

        Assert.Equal("1: 1 2 3", StepBack(new Ailment(1, AilmentKind.Silent)));
    }

    private void Create(string? insyncMin, int withoutPulses = -1)
    {
        for (var id = 1; id <= 3; id++)
        {
            var broker = TestCluster.Registration(id);
            _cluster.Register(id == withoutPulses
                ? broker
                : broker with { Features = [.. broker.Features, FeatureLevels.ReplicaReports, FeatureLevels.Pulses] });
        }

        _cluster.Create(new NewTopic
        {
            Name = "t",
            Assignments = [new(0, [1, 2, 3])],
            Configs = insyncMin is null ? [] : [new("min.insync.replicas", insyncMin)],
        });
        if (insyncMin is null)
        {
            // As in a topic from before new ones got a minimum of their own.
            var removal = new ConfigRecord
            {
                ResourceType = (sbyte)ConfigResourceType.Topic,
                ResourceName = "t",
                Name = "min.insync.replicas",
                Value = null,
            };
            _cluster.Apply([RecordVersions.Versioned(removal)]);
        }
    }

    private string StepBack(params Ailment[] ailments)
    {
        _cluster.Apply(_cluster.State.StepBack(_cluster.Image, new Ailments(ailments)).Records);
        Assert.Empty(_cluster.State.StepBack(_cluster.Image, new Ailments(ailments)).Records);
        var partition = _cluster.Image.FindPartition("t", 0)!;
        return $"{partition.Leader}: {string.Join(' ', partition.Isr)}";
    }
}
