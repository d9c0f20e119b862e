using System.Diagnostics;
using FastLog.Client;
using FastLog.Protocol.Messages;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>A client that has nothing to do with the measured work. Its small requests wait only when the broker
/// pauses, as for a collection or a lock, or when the machine has no core left.</summary>
internal sealed class Bystander(BrokerConnection connection, CancellationToken cancellation) : IAsyncDisposable
{
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(10);

    /// <summary>Asks at least once, and until the work is done.</summary>
    /// <returns>The longest wait for an answer.</returns>
    public async Task<TimeSpan> WatchAsync(Task work)
    {
        var longest = TimeSpan.Zero;
        do
        {
            var askedAt = Stopwatch.GetTimestamp();
            await AskAsync();
            var waited = Stopwatch.GetElapsedTime(askedAt);
            longest = waited > longest ? waited : longest;
            await work.WaitAsync(Rest).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!work.IsCompleted);

        return longest;
    }

    /// <summary>Asks for a topic by name, which takes the authorizer and the metadata.</summary>
    public Task AskAsync()
    {
        var request = new MetadataRequest { Topics = [], AllowAutoTopicCreation = false };
        request.Topics.Add(new() { Name = "absent" });
        return connection.RequestAsync(request, cancellation);
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();
}
