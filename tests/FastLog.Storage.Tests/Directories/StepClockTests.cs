using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Directories;

public sealed class StepClockTests
{
    private readonly SetTime _time = new();

    [Fact]
    public void Overlapping_steps_count_once_and_pauses_not_at_all()
    {
        var clock = new StepClock(_time);
        clock.Begin();
        _time.Ms += 1000;
        clock.Begin();
        _time.Ms += 1000;
        clock.End(cpuSeconds: 0.5);
        _time.Ms += 1000;
        Assert.Equal(new StepTime(0.5, 3), clock.Read());

        clock.End(cpuSeconds: 0.25);
        _time.Ms += 1000;
        Assert.Equal(new StepTime(0.75, 3), clock.Read());
    }

    [Theory]
    [InlineData(5)]
    [InlineData(100)]
    [InlineData(1000)]
    [InlineData(20_000)]
    public void Few_samples_give_the_cpu_time_of_many_steps(int stepsPerSecond)
    {
        var clock = new StepClock(_time);
        var samplesCount = 0;
        for (var step = 0; step < 101 * stepsPerSecond; step++)
        {
            _time.Ms = 1000L * step / stepsPerSecond;
            var weight = clock.Begin();
            samplesCount += weight > 0 && _time.Ms >= 1000 ? 1 : 0;
            clock.End(weight * (step % 2 == 0 ? 0.1 : 0.9) / stepsPerSecond);
        }

        Assert.InRange(samplesCount / 100, 5, 10);
        Assert.InRange(clock.Read().CpuSeconds / 101, 0.48, 0.52);
    }

    private sealed class SetTime : TimeProvider
    {
        public long Ms { get; set; }

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Ms;
    }
}
