using FastLog.Protocol.Messages;
using FastLog.Replication.Following;

namespace FastLog.Replication;

/// <summary>The fetches of one connection whose answers are not taken yet, in order. Only the fetcher's loop
/// calls this.</summary>
/// <param name="onAnswer">Called when an answer has come or the connection is lost.</param>
internal sealed class PendingFetches(Action onAnswer)
{
    private readonly Queue<PendingFetch> _pending = new();
    private readonly Stack<PendingFetch> _spare = new();

    /// <summary>Whether the oldest fetch has its answer, or has failed.</summary>
    public bool HasAnswer => _pending.TryPeek(out var oldest) && oldest.HasAnswer;

    public void Send(ILeaderConnection connection, FetchRequest request, TimeSpan now, bool goesOnStreaming)
    {
        var fetch = _spare.TryPop(out var spare) ? spare : new PendingFetch(onAnswer);
        fetch.Send(connection, request, now, goesOnStreaming);
        _pending.Enqueue(fetch);
    }

    /// <summary>Takes the oldest fetch. It is valid until the next <see cref="Send"/>.</summary>
    public PendingFetch Take()
    {
        var oldest = _pending.Dequeue();
        _spare.Push(oldest);
        return oldest;
    }

    /// <summary>Frees the answers that nobody will take, after their connection was closed.</summary>
    public async Task DropAllAsync()
    {
        while (_pending.TryDequeue(out var fetch))
        {
            await fetch.DropAsync().ConfigureAwait(false);
        }
    }
}
