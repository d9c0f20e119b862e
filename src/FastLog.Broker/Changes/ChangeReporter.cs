using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Changes;

/// <summary>
/// Has the controller record what clients change on this broker alone: records, groups and offsets. The client's answer
/// waits for that, but not for a controller that is away; the report is then sent when there is one. What a program
/// repeats all the time is reported once in a period. All that is kept here has the bounds of a history.
/// </summary>
public sealed class ChangeReporter(IControllerChannel channel, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    /// <summary>How often an author's change of one resource is reported at once in a period.</summary>
    internal const int PromptRepeatsMax = 3;

    internal static readonly TimeSpan Period = TimeSpan.FromMinutes(5);
    internal static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopping = new();
    private ChangeHistory _seen = ChangeHistory.Empty;
    private ChangeHistory _held = ChangeHistory.Empty;
    private ChangeHistory _due = ChangeHistory.Empty;
    private TaskCompletionSource _dueRecorded = BackgroundWork.OnPool.NewSignal();
    private ITimer? _timer;
    private bool _isSending;
    private volatile bool _isControllerAway;

    /// <summary>Reports the repeats that are still held.</summary>
    public async ValueTask DisposeAsync()
    {
        _timer?.Dispose();
        await EndPeriodAsync().ConfigureAwait(false);
        await _stopping.CancelAsync().ConfigureAwait(false);
    }

    /// <summary>Reports what a request has changed. Never fails.</summary>
    internal Task ReportAsync(RequestContext context, IEnumerable<Change> changes) =>
        ReportAsync(context.Author, changes);

    /// <inheritdoc cref="ReportAsync(RequestContext, IEnumerable{Change})"/>
    internal Task ReportAsync(Author author, IEnumerable<Change> changes)
    {
        var timeMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var signed = changes.Select(change => change.By(author, timeMs)).ToList();
        List<Change> prompt = [];
        lock (_gate)
        {
            foreach (var change in signed)
            {
                _timer ??= time.CreateTimer(_ => _ = EndPeriodAsync(), null, Period, Period);
                _seen = _seen.With(change);
                if (_seen.Find(change)?.Count > PromptRepeatsMax)
                {
                    _held = _held.With(change);
                }
                else
                {
                    prompt.Add(change);
                }
            }
        }

        return SendAsync(prompt);
    }

    private Task EndPeriodAsync()
    {
        List<Change> held;
        lock (_gate)
        {
            // What was held counts for the next period too, so that a steady program gets no prompt reports again.
            (held, _seen, _held) = ([.. _held.All], _held, ChangeHistory.Empty);
        }

        return SendAsync(held);
    }

    private async Task SendAsync(List<Change> changes)
    {
        if (changes.Count == 0)
        {
            return;
        }

        changes.ForEach(change => logger.LogInformation("Change: {Change}", change));
        Task recorded;
        bool wasSending;
        lock (_gate)
        {
            (_due, recorded, wasSending, _isSending) = (_due.With(changes), _dueRecorded.Task, _isSending, true);
        }

        if (!wasSending)
        {
            _ = BackgroundWork.OnPool.Run(SendAllAsync);
        }

        if (!_isControllerAway)
        {
            await recorded.WaitAsync(WaitMax, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _isControllerAway = !recorded.IsCompleted;
        }
    }

    private async Task SendAllAsync()
    {
        while (TakeDue() is var (request, recorded))
        {
            while (!_stopping.IsCancellationRequested && !await TrySendAsync(request).ConfigureAwait(false))
            {
                await Task.Delay(WaitMax, time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            _isControllerAway = false;
            recorded.SetResult();
        }
    }

    private (ReportChangesRequest Request, TaskCompletionSource Recorded)? TakeDue()
    {
        lock (_gate)
        {
            _isSending = !_due.IsEmpty;
            if (!_isSending)
            {
                return null;
            }

            var (request, recorded) = (new ReportChangesRequest(), _dueRecorded);
            request.Changes.AddRange(
                _due.All.Select(change => new ReportChangesRequest.Entry { Data = change.Encode() }));
            (_due, _dueRecorded) = (ChangeHistory.Empty, BackgroundWork.OnPool.NewSignal());
            return (request, recorded);
        }
    }

    private async Task<bool> TrySendAsync(ReportChangesRequest request)
    {
        try
        {
            var answer = await channel.SendAsync(request, WaitMax, _stopping.Token).ConfigureAwait(false);
            return answer.ErrorCode == ErrorCode.None;
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            // A controller of Kafka or of an earlier release, which does not know the API, ends here too.
            return false;
        }
    }
}
