using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using FastLog.Protocol.Messages;

namespace FastLog.Replication.Following;

/// <summary>A fetch that was sent. It is used again once its answer is taken, so an answer allocates nothing.</summary>
internal sealed class PendingFetch
{
    private static readonly TaskCompletionSource Answered = new();

    private readonly Action _onAnswered;
    private ConfiguredValueTaskAwaitable<IDisposable>.ConfiguredValueTaskAwaiter _answer;

    // Null while the answer is under way, unless somebody waits to drop it.
    private TaskCompletionSource? _state;

    /// <param name="onAnswer">Called when the answer has come or the connection is lost.</param>
    public PendingFetch(Action onAnswer) => _onAnswered = () =>
    {
        Interlocked.Exchange(ref _state, Answered)?.SetResult();
        onAnswer();
    };

    /// <summary>What the answer is decoded into.</summary>
    public FetchResponse Response { get; } = new();

    public TimeSpan SentAt { get; private set; }

    /// <summary>Whether the leader was known to stream when the fetch left.</summary>
    public bool GoesOnStreaming { get; private set; }

    /// <summary>Whether it has its answer, or has failed.</summary>
    public bool HasAnswer => Volatile.Read(ref _state) == Answered;

    [SuppressMessage("Reliability", "CA2012", Justification = "TakeFrame consumes the awaiter once.")]
    public void Send(ILeaderConnection connection, FetchRequest request, TimeSpan now, bool goesOnStreaming)
    {
        (SentAt, GoesOnStreaming) = (now, goesOnStreaming);
        _answer = connection.FetchAsync(request, Response).ConfigureAwait(false).GetAwaiter();
        _state = _answer.IsCompleted ? Answered : null;
        if (_state is null)
        {
            _answer.UnsafeOnCompleted(_onAnswered);
        }
    }

    /// <summary>The frame in which the response's records lie. To be called once, when it has its answer.</summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    public IDisposable TakeFrame()
    {
        (var answer, _answer) = (_answer, default);
        return answer.GetResult();
    }

    /// <summary>Frees an answer that nobody will take.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "The fetcher has dealt with the end of the connection.")]
    public async Task DropAsync()
    {
        var answered = new TaskCompletionSource();
        if (Interlocked.CompareExchange(ref _state, answered, null) is null)
        {
            await answered.Task.ConfigureAwait(false);
        }

        try
        {
            TakeFrame().Dispose();
        }
        catch (Exception)
        {
            // A fetch that has failed has no frame.
        }
    }
}
