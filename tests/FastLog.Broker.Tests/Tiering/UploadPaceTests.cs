using FastLog.Broker.Tests.Harness;
using FastLog.Replication.Tiering;

namespace FastLog.Broker.Tests.Tiering;

public sealed class UploadPaceTests : TieredTests
{
    private UploadLag Lag => Broker(LeaderId).Tiering!.LagOf(ReplicaOn(LeaderId));

    [Fact]
    public async Task Segment_ms_bounds_the_wait_of_a_record_from_the_future()
    {
        Create([1], ("segment.ms", "50"));
        Client.Produce("t", TestBatch.At(TestBatch.NowMs + 3_000_000, "early"));

        await Wait.UntilAsync(() => Remote.EndOffset == 1 && Lag == default);
    }

    [Fact]
    public async Task The_age_of_what_is_not_uploaded_outlasts_a_change_of_leader()
    {
        Create([1, 2]);
        Client.Produce("t", TestBatch.At(TestBatch.NowMs + 3_000_000, "early"));
        var writtenMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await Wait.UntilAsync(() => Lag is { OldestRecordAgeMs: > 200, OverdueMs: 0, SegmentsCount: 0 });
        await ElectAsync(2);
        await Wait.UntilAsync(() => Lag.OldestRecordAgeMs > 0);
        Assert.True(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - writtenMs <= Lag.OldestRecordAgeMs);

        Recorder.IsAway = true;
        Configure("segment.ms", "50");
        await Wait.UntilAsync(() => Lag is { OverdueMs: > 0, SegmentsCount: 1 });
        Recorder.IsAway = false;
        await Wait.UntilAsync(() => Lag == default);
    }

    [Fact]
    public async Task The_quota_holds_back_the_next_segment_and_never_a_request()
    {
        Config = Config with { CopyBytesPerSecondMax = 1 };
        Create([1]);
        Write(30);
        await UploadAsync();
        Write(1);
        Roll();
        await Wait.UntilAsync(() => Lag is { SizeInBytes: < 100, Ms: > 100 });
        Assert.Equal(30, Remote.EndOffset);

        Config = Config with { CopyBytesPerSecondMax = long.MaxValue };
        await UploadAsync();
    }
}
