using FastLog.Protocol.Messages;

namespace FastLog.Replication;

/// <summary>A fetch that was sent.</summary>
/// <param name="Answer">Completes with the frame in which the response's records lie.</param>
/// <param name="Response">What the answer is decoded into.</param>
/// <param name="SentAt">When it left.</param>
/// <param name="GoesOnStreaming">Whether the leader was known to stream then.</param>
internal readonly record struct PendingFetch(
    Task<IDisposable> Answer, FetchResponse Response, TimeSpan SentAt, bool GoesOnStreaming);

/// <summary>The fetches of one connection whose answers are not taken yet, in order. Only the fetcher's loop
/// calls this.</summary>
/// <param name="onAnswer">Called when an answer has come or the connection is lost.</param>
internal sealed class PendingFetches(Action onAnswer)
{
    private readonly Queue<PendingFetch> _pending = new();
    private readonly Stack<FetchResponse> _spare = new();

    /// <summary>Whether the oldest fetch has its answer, or has failed.</summary>
    public bool HasAnswer => _pending.TryPeek(out var oldest) && oldest.Answer.IsCompleted;

    public void Send(ILeaderConnection connection, FetchRequest request, TimeSpan now, bool goesOnStreaming)
    {
        var response = _spare.TryPop(out var spare) ? spare : new FetchResponse();
        var answer = connection.FetchAsync(request, response).AsTask();
        _pending.Enqueue(new PendingFetch(answer, response, now, goesOnStreaming));
        if (!answer.IsCompleted)
        {
            answer.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(onAnswer);
        }
    }

    /// <summary>Takes the oldest fetch. Its response is valid until the next <see cref="Send"/>.</summary>
    public PendingFetch Take()
    {
        var oldest = _pending.Dequeue();
        _spare.Push(oldest.Response);
        return oldest;
    }

    /// <summary>Frees the answers that nobody will take, after their connection was closed.</summary>
    public async Task DropAllAsync()
    {
        while (_pending.TryDequeue(out var fetch))
        {
            await ((Task)fetch.Answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (fetch.Answer.IsCompletedSuccessfully)
            {
                (await fetch.Answer.ConfigureAwait(false)).Dispose();
            }
        }
    }
}
