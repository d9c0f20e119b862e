using FastLog.Client;
using FastLog.Operations;

namespace FastLog.WebConsole.Views;

/// <summary>Reads the parts that a view can do without: people look at a console most when brokers are down.</summary>
internal static class Optional
{
    private const int WaitMsMax = 3_000;

    /// <summary>The answer; null when it is refused or does not come soon.</summary>
    public static async Task<T?> ReadAsync<T>(
        Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken)
        where T : class
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(WaitMsMax);
        try
        {
            return await read(deadline.Token);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>The answers of those brokers that give one soon.</summary>
    public static async Task<List<T>> FromBrokersAsync<T>(
        IEnumerable<int> brokers, Func<int, CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
        where T : class =>
    [
        .. (await Task.WhenAll(brokers.Select(broker => ReadAsync(token => ask(broker, token), cancellationToken))))
            .OfType<T>(),
    ];

    /// <summary>The offsets of partitions at a position; without those that cannot be read.</summary>
    public static async Task<Dictionary<TopicAndPartition, long?>> OffsetsAsync(
        OffsetSurvey survey, StartPosition position, CancellationToken cancellationToken) =>
        (await ReadAsync(token => survey.AskAsync(position, token), cancellationToken) ?? [])
            .ToDictionary(entry => entry.Key, entry => (long?)entry.Value);
}
