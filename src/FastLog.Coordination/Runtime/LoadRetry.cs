using Microsoft.Extensions.Logging;

namespace FastLog.Coordination.Runtime;

/// <summary>Why a shard is not loaded, and when it is tried again. One writer at a time.</summary>
internal sealed class LoadRetry(ICoordinatorLog log, ShardRunnerOptions options, Action load) : IDisposable
{
    private const int PauseMsMin = 500;

    // Each attempt reads the log from its start.
    private const int PauseMsMax = 8_000;

    private volatile string? _problem;
    private int _pauseMs = PauseMsMin;
    private long? _loadedMs;
    private ITimer? _timer;

    /// <summary>Null unless a load has failed or is held up, and none has succeeded since.</summary>
    public string? Problem => _problem;

    /// <summary>Notes a problem. One that persists is logged once.</summary>
    public void Report(string problem, Exception? cause = null)
    {
        if (_problem != problem)
        {
            _problem = problem;
            options.Logger.Log(
                cause is null ? LogLevel.Warning : LogLevel.Error,
                cause,
                "{Log} cannot be loaded: {Problem}. The broker keeps trying, and meanwhile refuses requests about the "
                + "{Contents} kept there",
                log,
                problem,
                options.Contents);
        }
    }

    public void Schedule()
    {
        // A shard that has served for a while is loaded again soon, however often it has failed before.
        _pauseMs = options.Clock.NowMs - _loadedMs > PauseMsMax ? PauseMsMin : _pauseMs;
        _loadedMs = null;
        _timer ??= options.Time.CreateTimer(_ => load(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(TimeSpan.FromMilliseconds(_pauseMs), Timeout.InfiniteTimeSpan);
        _pauseMs = Math.Min(2 * _pauseMs, PauseMsMax);
    }

    public void OnLoaded()
    {
        _loadedMs = options.Clock.NowMs;
        if (_problem is not null)
        {
            _problem = null;
            options.Logger.LogInformation("{Log} is loaded: its {Contents} are served again", log, options.Contents);
        }
    }

    public void Dispose() => _timer?.Dispose();
}
