namespace FastLog.Storage.Tests.Sharing;

/// <summary>The clock of a model, which jumps from one planned event to the next. Times are seconds.</summary>
internal sealed class ModelTime : TimeProvider
{
    private readonly PriorityQueue<Action, double> _events = new();

    public double Now { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => (long)(Now * TimeSpan.TicksPerSecond);

    public void At(double time, Action action) => _events.Enqueue(action, Math.Max(Now, time));

    public void After(double seconds, Action action) => At(Now + seconds, action);

    /// <summary>Runs the next event; false if none is planned before the end, which is then the time.</summary>
    public bool TryStep(double end)
    {
        var isDue = _events.TryPeek(out _, out var at) && at < end;
        Now = isDue ? at : end;
        if (isDue)
        {
            _events.Dequeue()();
        }

        return isDue;
    }
}
