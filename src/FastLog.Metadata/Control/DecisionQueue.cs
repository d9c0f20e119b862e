using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Raft;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <summary>
/// Lets requests be decided one at a time on the newest image, and answers them once what was decided is committed and
/// applied. What waits meanwhile is decided and appended together. Works only while this node leads the quorum.
/// </summary>
internal sealed class DecisionQueue
{
    private readonly Lock _gate = new();
    private readonly MetadataPublisher _metadata;
    private readonly IMetadataQuorum _quorum;
    private readonly Func<IReadOnlyList<MetadataRecord>> _begin;
    private readonly ILogger _logger;
    private readonly BackgroundWork _background;
    private List<WaitingRequest> _waiting = [];
    private List<WaitingRequest> _taken = [];

    // The step that the queue is at. Only the queue's own work changes it while that runs.
    private QueueProgress.Ticket? _step;
    private Task _running = Task.CompletedTask;
    private bool _isRunning;
    private bool _isClosed;
    private int? _epoch;
    private bool _hasBegun;

    /// <summary>Creates the queue of a node that does not lead.</summary>
    /// <param name="metadata">Has the newest image.</param>
    /// <param name="quorum">Where decisions are written.</param>
    /// <param name="begin">Called when this node begins to lead, in a turn of its own: what to write first.</param>
    /// <param name="logger">Where failures are told.</param>
    /// <param name="background">Where requests are decided.</param>
    public DecisionQueue(
        MetadataPublisher metadata,
        IMetadataQuorum quorum,
        Func<IReadOnlyList<MetadataRecord>> begin,
        ILogger logger,
        BackgroundWork background)
    {
        _background = background;
        _metadata = metadata;
        _quorum = quorum;
        _begin = begin;
        _logger = logger;
    }

    /// <summary>For how long one decision has been due, for which this node needs no other.</summary>
    public QueueProgress Decisions { get; } = new(QueueKind.Controller, "decisions");

    /// <summary>For how long a batch has waited for the quorum. Another leader would wait for the same disks.</summary>
    public QueueProgress Commits { get; } = new(QueueKind.Controller, "commits");

    /// <summary>Whether requests are taken.</summary>
    public bool IsOpen
    {
        get
        {
            lock (_gate)
            {
                return _epoch is not null && !_isClosed;
            }
        }
    }

    /// <summary>This node leads from here on, or does not any more.</summary>
    /// <param name="epoch">The epoch it leads; null for none.</param>
    public void Lead(int? epoch)
    {
        lock (_gate)
        {
            if (_epoch != epoch)
            {
                (_epoch, _hasBegun) = (epoch, false);
                Run();
            }
        }
    }

    /// <summary>Gives up the lead and sends all who wait to the next controller, even while a turn is stuck.</summary>
    public void Resign()
    {
        WaitingRequest[] unanswered;
        lock (_gate)
        {
            if (_epoch is { } epoch)
            {
                // From here on the quorum refuses what the stuck turn may still append.
                _quorum.Resign(epoch);
            }

            unanswered = [.. _taken, .. _waiting];
            (_epoch, _taken, _waiting) = (null, [], []);
        }

        Array.ForEach(unanswered, request => request.Answer(ErrorCode.NotController, WhyNot()));
    }

    /// <summary>Decides in turn.</summary>
    /// <typeparam name="TResult">The answer.</typeparam>
    /// <param name="decide">Decides on an image; gets the offset that the first record will have too.</param>
    /// <param name="isAtomic">Whether the records count together however many they are.</param>
    /// <param name="cancellation">Gives up waiting for the turn; what has begun is completed.</param>
    public ValueTask<Outcome<TResult>> DecideAsync<TResult>(
        Func<MetadataImage, long, Decision<TResult>> decide, bool isAtomic, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var request = new WaitingRequest<TResult>(decide, _background.Signals) { IsAtomic = isAtomic };
        lock (_gate)
        {
            if (_epoch is null || _isClosed)
            {
                return ValueTask.FromResult(new Outcome<TResult>(ErrorCode.NotController, WhyNot(), default));
            }

            _waiting.Add(request);
            Run();
        }

        return request.WaitAsync(cancellation);
    }

    /// <summary>Lets the turn at work finish, and refuses all others.</summary>
    public async Task CloseAsync()
    {
        Task running;
        lock (_gate)
        {
            _isClosed = true;
            running = _running;
        }

        await running.ConfigureAwait(false);
    }

    // Called with the gate held.
    private void Run()
    {
        if (!_isRunning)
        {
            _isRunning = true;
            BeginStep(Decisions);
            _running = _background.Run(WorkAsync);
        }
    }

    private void BeginStep(QueueProgress? queue)
    {
        _step?.Dispose();
        _step = queue?.Begin();
    }

    private string WhyNot() =>
        _isClosed ? "The controller is shutting down." : "This is not the correct controller for this cluster.";

    private async Task WorkAsync()
    {
        while (TryTake(out var waiting, out var epoch, out var isNew))
        {
            if (epoch is null || (isNew && !await BeginAsync(epoch.Value).ConfigureAwait(false)))
            {
                waiting.ForEach(request => request.Answer(ErrorCode.NotController, WhyNot()));
            }
            else
            {
                await DecideAsync(waiting, epoch.Value).ConfigureAwait(false);
            }
        }
    }

    private bool TryTake(out List<WaitingRequest> waiting, out int? epoch, out bool isNew)
    {
        lock (_gate)
        {
            (waiting, _taken, _waiting) = (_waiting, _waiting, []);
            epoch = _isClosed ? null : _epoch;
            isNew = epoch is not null && !_hasBegun;
            _hasBegun |= isNew;
            _isRunning = waiting.Count > 0 || isNew;
            BeginStep(_isRunning ? Decisions : null);
            return _isRunning;
        }
    }

    private async Task<bool> BeginAsync(int epoch)
    {
        try
        {
            // They are one transaction, or few enough for one batch.
            foreach (var batch in _begin().Chunk(DecisionTurn.RecordsMax))
            {
                await AppendAsync(epoch, batch, mayUseReserve: true).ConfigureAwait(false);
            }

            return true;
        }
        catch (RaftException exception)
        {
            _logger.LogError(
                "This node could not become the active controller in epoch {Epoch}, and resigns: {Reason}",
                epoch,
                exception.Message);
            Lead(null);
            _quorum.Resign(epoch);
            return false;
        }
    }

    private async Task DecideAsync(List<WaitingRequest> waiting, int epoch)
    {
        var turn = NewTurn(epoch);
        foreach (var request in waiting)
        {
            BeginStep(Decisions);
            if (turn.Decide(request) is { } records)
            {
                var refusal = await CommitAsync(turn, epoch).ConfigureAwait(false);
                turn = NewTurn(epoch);
                if (refusal is null)
                {
                    turn.Add(request, records);
                }
                else
                {
                    // It was decided on what has come to nothing.
                    request.Answer(refusal.Error, refusal.Message);
                }
            }
        }

        await CommitAsync(turn, epoch).ConfigureAwait(false);
    }

    private DecisionTurn NewTurn(int epoch) => new(_metadata.Committed, _quorum.EndOffset, epoch);

    // Null when all of it counts.
    private async Task<Refusal?> CommitAsync(DecisionTurn turn, int epoch)
    {
        var refusal = await TryAppendAsync(turn, epoch).ConfigureAwait(false);
        turn.Answer(refusal?.Error ?? ErrorCode.None, refusal?.Message);
        return refusal;
    }

    private async Task<Refusal?> TryAppendAsync(DecisionTurn turn, int epoch)
    {
        try
        {
            foreach (var batch in turn.Batches)
            {
                await AppendAsync(epoch, batch, mayUseReserve: !turn.MakesPartitions).ConfigureAwait(false);
            }

            return null;
        }
        catch (NotLeaderException exception)
        {
            return new Refusal(ErrorCode.NotController, exception.Message);
        }
        catch (RaftException exception)
        {
            _logger.LogError(exception, "The metadata log cannot be written");
            if (_quorum.Voters.Count > 1)
            {
                // Another voter may have a disk that works.
                _quorum.Resign(epoch);
            }

            return new Refusal(ErrorCode.KafkaStorageError, exception.Message);
        }
        catch (Exception exception)
        {
            // The callers are told, and those who come later must find the queue at work.
            turn.Fail(exception);
            return new Refusal(ErrorCode.UnknownServerError, exception.Message);
        }
    }

    private async Task AppendAsync(int epoch, MetadataRecord[] records, bool mayUseReserve)
    {
        var values = MetadataCodec.Encode(records);
        BeginStep(Commits);
        try
        {
            await _quorum.AppendAsync(epoch, values, mayUseReserve, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            BeginStep(Decisions);
        }
    }
}
