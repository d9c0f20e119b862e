using FastLog.Platform;

namespace FastLog.Security.Tests.Quotas;

public sealed class TokenBucketTests
{
    [Fact]
    public void A_burst_is_paid_off_at_the_rate()
    {
        // Full: 5 a second for 100 seconds.
        var bucket = new TokenBucket(fillMs: 100_000);
        Assert.Equal(500, bucket.Tokens(5, 1000));
        bucket.Take(560, 5, 1000);
        Assert.Equal(12_000, bucket.WaitMs(5, 1000));
        Assert.Equal(0, bucket.WaitMs(5, 13_000));
        Assert.Equal(5, bucket.Tokens(5, 14_000));
    }

    [Fact]
    public void A_lower_limit_empties_what_is_too_full()
    {
        var bucket = new TokenBucket(10_000);
        Assert.Equal(100, bucket.Tokens(10, 0));
        Assert.Equal(10, bucket.Tokens(1, 0));
    }

    [Fact]
    public void Over_time_nobody_gets_more_than_the_rate_and_one_full_bucket()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var (perSecond, fillMs) = (random.Next(1, 50), random.Next(1, 20_000));
            var bucket = new TokenBucket(fillMs);
            var nowMs = random.NextInt64(0, 1L << 40);
            var startMs = nowMs;
            double taken = 0;
            var largest = 0;
            for (var step = 0; step < 300; step++)
            {
                nowMs += random.Next(2000);
                var count = random.Next(1, 100);
                if (bucket.WaitMs(perSecond, nowMs) == 0)
                {
                    bucket.Take(count, perSecond, nowMs);
                    taken += count;
                    largest = Math.Max(largest, count);
                }

                Assert.True(taken <= (perSecond * (nowMs - startMs + fillMs) / 1000.0) + largest + 0.001);
            }

            Assert.True(taken > 0);
        }
    }

    [Fact]
    public void It_asks_for_the_time_that_the_bytes_take()
    {
        var bucket = new TokenBucket(fillMs: 300);
        (long NowMs, long Bytes, double WaitMs)[] steps =
            [(0, 300, 0), (0, 500, 500), (200, 100, 400), (3_600_000, 300, 0), (3_600_000, 1000, 1000)];
        foreach (var (nowMs, bytes, waitMs) in steps)
        {
            bucket.Take(bytes, perSecond: 1000, nowMs);
            Assert.Equal(waitMs, bucket.WaitMs(1000, nowMs));
        }
    }

    [Fact]
    public void The_largest_rate_is_no_bound()
    {
        var bucket = new TokenBucket(fillMs: 300);
        bucket.Take(long.MaxValue, double.MaxValue, nowMs: 5);
        Assert.Equal((0, 0), (bucket.WaitMs(double.MaxValue, 5), bucket.WaitMs(double.MaxValue, 5000)));
    }

    [Fact]
    public void A_time_that_comes_late_neither_fills_nor_drains()
    {
        var bucket = new TokenBucket(fillMs: 1000);
        bucket.Take(1500, perSecond: 1000, nowMs: 100);
        Assert.Equal((-500, -500), (bucket.Tokens(1000, nowMs: 0), bucket.Tokens(1000, nowMs: 100)));
    }
}
