using FastLog.Cluster.Balancing;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Node;

/// <summary>Broker 1 has the partitions of topic t, and all disks have 1,000 bytes, of which 850 may be used.</summary>
public sealed class ReportedRoomTests
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly TopicPartition Second = new("t", 1);

    [Theory]
    [InlineData(300, 450, true)]
    [InlineData(300, 449, false)]
    [InlineData(0, 10, true)]
    [InlineData(1, 10, false)]
    public void A_copy_fits_if_it_leaves_the_disk_within_its_limit(long bytes, long freeBytes, bool fits)
    {
        var room = Measure([1], Disks(0, First, bytes), Disks(freeBytes));

        Assert.Equal(fits, room.Fits(2, First));
    }

    [Fact]
    public void Nothing_fits_that_was_not_reported_or_on_a_broker_that_has_not_reported()
    {
        var room = Measure([1], Disks(0, First, 0), Disks(1000));

        Assert.Equal((true, false, false), (room.Fits(2, First), room.Fits(2, Second), room.Fits(3, First)));
    }

    [Fact]
    public void A_copy_must_fit_on_each_disk_of_the_broker()
    {
        Assert.False(Measure([1], Disks(0, First, 300), [.. Disks(1000), .. Disks(400)]).Fits(2, First));
    }

    [Fact]
    public void Copies_that_are_planned_or_under_way_count_with_their_full_size()
    {
        DiskLoad[] source = [new(1000, 0, [new(First, 500, 0), new(Second, 400, 0)])];
        var room = Measure([1], source, Disks(1000));
        Assert.True(room.Fits(2, Second));

        room.Take(2, First);

        Assert.False(room.Fits(2, Second));
        Assert.False(Measure([1, 2], source, Disks(900, First, 100)).Fits(2, Second));
    }

    private static DiskLoad[] Disks(long freeBytes) => [new(1000, freeBytes, [])];

    private static DiskLoad[] Disks(long freeBytes, TopicPartition partition, long bytes) =>
        [new(1000, freeBytes, [new(partition, bytes, 0)])];

    private static ReportedRoom Measure(int[] replicasOfFirst, DiskLoad[] ofBroker1, DiskLoad[] ofBroker2)
    {
        var (draft, id) = (new MetadataDraft(MetadataImage.Empty("")), Guid.AllBitsSet);
        IMetadataRecord[] records =
        [
            new TopicRecord { Name = "t", TopicId = id },
            new PartitionRecord
            {
                TopicId = id,
                PartitionId = 0,
                Replicas = { replicasOfFirst.AsEnumerable() },
                Isr = { 1 },
            },
            new PartitionRecord { TopicId = id, PartitionId = 1, Replicas = { 1 }, Isr = { 1 } },
        ];
        draft.ApplySnapshot(records, endOffset: 1, epoch: 0);
        var reports = new Dictionary<int, LoadReport> { [1] = new(0, ofBroker1), [2] = new(0, ofBroker2) };
        return new(draft.ToDelta().After, reports, diskPercentMax: 85);
    }
}
