namespace FastLog.Storage.Flushing;

/// <summary>The time inside one kind of step.</summary>
/// <param name="CpuSeconds">The CPU time of the threads that ran the steps.</param>
/// <param name="ElapsedSeconds">The time in which at least one step ran.</param>
internal readonly record struct StepTime(double CpuSeconds, double ElapsedSeconds);

/// <summary>
/// Sums the time inside one kind of step, under the flusher's lock. Reading CPU time takes system calls, and a step may
/// commit a single batch. So when steps are frequent only some are sampled, and each stands for several.
/// </summary>
internal sealed class StepClock(TimeProvider time)
{
    private const int SamplesPerSecond = 10;

    private double _cpuSeconds;
    private long _elapsed;
    private long _countedUntil;
    private int _runningCount;
    private long _periodBeganAt = time.GetTimestamp();
    private int _periodStepsCount;
    private int _stride = 1;
    private int _unsampledCount;

    public StepTime Read()
    {
        CountElapsed();
        return new(_cpuSeconds, (double)_elapsed / time.TimestampFrequency);
    }

    /// <returns>For how many steps this one's CPU time stands; 0 if it is not to be read.</returns>
    public int Begin()
    {
        CountElapsed();
        _runningCount++;
        if (time.GetElapsedTime(_periodBeganAt, _countedUntil).TotalSeconds is >= 1 and var seconds)
        {
            // It is odd, because large and small steps often alternate.
            _stride = (int)(_periodStepsCount / seconds / SamplesPerSecond) | 1;
            (_periodBeganAt, _periodStepsCount) = (_countedUntil, 0);
        }

        _periodStepsCount++;
        var weight = ++_unsampledCount < _stride ? 0 : _unsampledCount;
        _unsampledCount -= weight;
        return weight;
    }

    /// <param name="cpuSeconds">The CPU time of the steps that this one stands for.</param>
    public void End(double cpuSeconds)
    {
        CountElapsed();
        _runningCount--;
        _cpuSeconds += cpuSeconds;
    }

    private void CountElapsed()
    {
        var now = time.GetTimestamp();
        _elapsed += _runningCount > 0 ? now - _countedUntil : 0;
        _countedUntil = now;
    }
}
