using FastLog.Client.Share;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client.Tests.Share;

/// <summary>From the bytes of a fetch to the acknowledgements that are sent for it.</summary>
public sealed class AcquiredRecordTests
{
    private const sbyte Accept = (sbyte)AcknowledgeType.Accept;
    private const sbyte Release = (sbyte)AcknowledgeType.Release;
    private const sbyte Gap = Acknowledgement.Gap;

    private readonly Acquisition _acquisition = new(new(), Generation: 0, new(Guid.NewGuid(), "jobs", 0), 30_000);

    [Fact]
    public void Only_acquired_records_are_delivered_each_with_its_count()
    {
        var records = Read([.. Batch(0, 5), .. Batch(5, 5)], (4, 5, 1), (1, 1, 3));

        Assert.Equal([(1L, 3), (4L, 1), (5L, 1)], records.Select(record => (record.Offset, record.DeliveryCount)));
        Assert.True(_acquisition.Pending.IsEmpty);
    }

    [Fact]
    public void Markers_and_compacted_offsets_are_gaps()
    {
        var marker = TestBatches.Stored(TestBatches.MakeMarker(1, 0, committed: true, 0), 2, 0);

        Read([.. Batch(0, 2), .. marker, .. Batch(6, 1)], (0, 6, 1)).ForEach(record => record.Acknowledge());

        Assert.Equal([(0, 1, Accept), (2, 5, Gap), (6, 6, Accept)], Sent().Batches());
    }

    [Fact]
    public void A_corrupt_batch_and_one_that_is_cut_off_are_released_and_never_pass_for_gaps()
    {
        var corrupt = Batch(0, 2);
        corrupt[^2] ^= 1;

        var records = Read([.. corrupt, .. Batch(2, 1), .. Batch(3, 2)[..^1]], (0, 4, 1));

        Assert.Equal(2, Assert.Single(records).Offset);
        Assert.Equal([(0, 1, Release), (3, 4, Release)], Sent().Batches());
    }

    [Fact]
    public void Of_two_deliveries_of_a_record_the_later_one_is_acknowledged()
    {
        var (first, second) = (Read(Batch(0, 1), (0, 0, 1))[0], Read(Batch(0, 1), (0, 0, 2))[0]);
        first.Acknowledge(AcknowledgeType.Release);
        second.Acknowledge();

        var sent = Sent();

        Assert.Equal([(0, 0, Accept)], sent.Batches());
        sent.Confirm();
        Assert.Equal((false, true), (first.IsConfirmed, second.IsConfirmed));
        Assert.Throws<InvalidOperationException>(() => second.Acknowledge());
    }

    [Fact]
    public void Records_of_an_ended_session_are_not_acknowledged_in_the_next()
    {
        Read(Batch(0, 2), (0, 1, 1)).ForEach(record => record.Acknowledge());

        Assert.Empty(_acquisition.Pending.Take(generation: 1, out var lostCount));
        Assert.Equal(2, lostCount);
    }

    private static byte[] Batch(long offset, int count) => TestBatches.Stored(TestBatches.Make(count), offset, 0);

    private PartitionAcknowledgements Sent() => Assert.Single(_acquisition.Pending.Take(0, out _)).Value;

    private List<ShareRecord> Read(byte[] bytes, params (long First, long Last, short DeliveryCount)[] acquired)
    {
        var data = new ShareFetchResponse.PartitionData { Records = new RecordsField(TestBatches.InPieces(bytes, 50)) };
        foreach (var range in acquired)
        {
            var item = data.AcquiredRecords.Add();
            (item.FirstOffset, item.LastOffset, item.DeliveryCount) = range;
        }

        List<ShareRecord> records = [];
        using var reader = new AcquiredRecordReader(new() { GroupId = "g" });
        reader.Read(_acquisition, data, records);
        return records;
    }
}
