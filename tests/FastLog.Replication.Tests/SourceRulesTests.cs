using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Mirroring;

namespace FastLog.Replication.Tests;

/// <summary>What a mirror concludes from the answers of its source.</summary>
public sealed class SourceRulesTests
{
    [Fact]
    public void Stale_metadata_is_not_taken_for_a_deletion()
    {
        const int Long = SourceListing.DeletedAfterMs;
        var listing = new SourceListing();

        Assert.False(IsLostAfter(ErrorCode.UnknownTopicOrPartition, 0));
        Assert.False(IsLostAfter(ErrorCode.None, 1));
        Assert.False(IsLostAfter(ErrorCode.UnknownTopicOrPartition, Long));
        Assert.True(IsLostAfter(ErrorCode.UnknownTopicOrPartition, 2 * Long));
        Assert.False(IsLostAfter(ErrorCode.None, 3 * Long));

        bool IsLostAfter(ErrorCode error, long nowMs)
        {
            var response = new MetadataResponse { Topics = { new() { Name = "t", ErrorCode = error } } };
            listing = new(listing, response, version: 7, nowMs);
            return listing.Find("t", Guid.Empty, 0).IsLost;
        }
    }

    [Fact]
    public void A_copy_that_moves_is_as_old_as_the_last_end_of_the_source_that_it_has_passed()
    {
        const long KeptMs = 1_000_000;
        var watch = new TombstoneWatch();
        watch.Pass(new(0, 0));
        watch.OnSourceEnd(new(10, 100_000), committedEnd: 1, KeptMs);
        watch.OnSourceEnd(new(20, 500_000), committedEnd: 5, KeptMs);
        watch.OnSourceEnd(new(30, 900_000), committedEnd: 12, KeptMs);

        Assert.False(MayMiss(baseOffset: 13, nowMs: 1_099_999));
        Assert.True(MayMiss(baseOffset: 13, nowMs: 1_100_000));
        Assert.False(MayMiss(baseOffset: 12, nowMs: 1_100_000));
        Assert.True(watch.IsToRecord(new(0, 0), KeptMs));
        Assert.False(watch.IsToRecord(new(9, 90_000), KeptMs));

        bool MayMiss(long baseOffset, long nowMs) =>
            watch.MayMiss(new(TestBatches.Make(baseOffset: baseOffset)), nextOffset: 12, nowMs, KeptMs);
    }

    [Fact]
    public void What_stands_for_deleted_offsets_does_not_date_its_segment()
    {
        var bridge = MirrorBatches.Bridge(0, 5);
        Assert.Equal(-1, new RecordBatchView(bridge.AsSpan(..RecordBatchHeader.SizeInBytes)).Header.MaxTimestamp);
        Assert.Equal(-1, new RecordBatchView(bridge.AsSpan(RecordBatchHeader.SizeInBytes)).Header.MaxTimestamp);
    }

    [Fact]
    public void A_last_batch_may_differ_only_as_compaction_on_either_side_changes_it()
    {
        var whole = new RecordBatchHeader { BaseOffset = 5, LastOffsetDelta = 2, RecordsCount = 3, Crc = 1 };
        var thinned = whole with { RecordsCount = 1, Crc = 2 };

        Assert.True(SourceAgreement.Matches(whole, thinned));
        Assert.True(SourceAgreement.Matches(thinned, whole));
        Assert.True(SourceAgreement.Matches(whole, whole with { BaseOffset = 8, Crc = 2 }));
        Assert.False(SourceAgreement.Matches(whole, whole with { Crc = 2 }));
        Assert.False(SourceAgreement.Matches(whole, thinned with { ProducerId = 9 }));
        Assert.False(SourceAgreement.Matches(whole, thinned with { BaseOffset = 6 }));
    }
}
