using FastLog.Security.Quotas;

namespace FastLog.Security.Tests.Quotas;

public sealed class SampledRateTests
{
    [Fact]
    public void Time_before_the_first_record_counts_as_quiet()
    {
        var rate = new SampledRate(samplesCount: 11, sampleMs: 1000);
        rate.Add(10_000, 5000);
        Assert.Equal(1000, rate.PerSecond(5000));
        Assert.Equal(0, rate.WaitMs(1000, 5000));
        Assert.Equal(10_000, rate.WaitMs(500, 5000));
    }

    [Fact]
    public void What_was_taken_back_never_was()
    {
        var rate = new SampledRate(11, 1000);
        rate.Add(500, 100);
        rate.Add(700, 200);
        rate.Add(-700, 200);
        Assert.Equal(500, rate.Sum(300));
    }

    /// <summary>The model keeps every event and knows nothing of rings.</summary>
    [Fact]
    public void It_is_what_a_list_of_all_events_says()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var (samplesCount, sampleMs) = (random.Next(1, 13), random.Next(1, 3000));
            var rate = new SampledRate(samplesCount, sampleMs);
            var events = new List<(long AtMs, double Value)>();
            var nowMs = random.NextInt64(0, 1L << 40);
            for (var step = 0; step < 200; step++)
            {
                nowMs += random.Next(4) == 0 ? random.Next(samplesCount * sampleMs * 2) : random.Next(sampleMs);
                if (random.Next(3) > 0)
                {
                    var value = random.Next(1000);
                    rate.Add(value, nowMs);
                    events.Add((nowMs, value));
                }

                var firstMs = ((nowMs / sampleMs) - samplesCount + 1) * sampleMs;
                var sum = events.Where(happened => happened.AtMs >= firstMs).Sum(happened => happened.Value);
                var windowMs = Math.Max(nowMs - firstMs, sampleMs);
                Assert.Equal(sum, rate.Sum(nowMs));
                Assert.Equal(sum * 1000 / windowMs, rate.PerSecond(nowMs), 6);

                // After the wait the same sum over the longer window is just the limit.
                var limit = random.Next(1, 1000);
                var waitMs = rate.WaitMs(limit, nowMs);
                Assert.Equal(
                    Math.Max(limit, rate.PerSecond(nowMs)), Math.Max(limit, limit * (windowMs + waitMs) / windowMs), 3);
            }
        }
    }

    [Fact]
    public void A_limit_is_exceeded_until_the_sample_has_left_the_window()
    {
        var rate = new SampledRate(samplesCount: 3, sampleMs: 1000);
        rate.Add(200, nowMs: 0);
        Assert.False(rate.IsExceeded(100, nowMs: 0));

        rate.Add(1, nowMs: 500);
        Assert.True(rate.IsExceeded(100, nowMs: 2999));
        Assert.False(rate.IsExceeded(long.MaxValue, nowMs: 2999));
        Assert.False(rate.IsExceeded(100, nowMs: 3000));
    }
}
