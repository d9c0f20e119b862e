using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>The two clusters of a mirror. The source is only ever asked, never changed.</summary>
/// <param name="Name">The mirror.</param>
/// <param name="Here">The cluster that has the copy.</param>
/// <param name="Source">The cluster that is copied.</param>
public sealed record MirrorLink(string Name, AdminClient Here, AdminClient Source)
{
    private const int RequestsAtOnceMax = 16;

    /// <summary>The clock for pauses and for the age of comparisons.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Looks at both sides.</summary>
    /// <exception cref="KafkaException">One does not answer, or another cluster is in the source's place.</exception>
    public async Task<MirrorView> LookAsync(CancellationToken cancellationToken)
    {
        // The copies come before the topics, or a copy that is deleted in between would seem to be an original.
        var readAt = Time.GetTimestamp();
        var copies = await SourceCopies.ReadAsync(this, cancellationToken).ConfigureAwait(false);
        var topics = await Source.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var clusterId = (await Source.DescribeClusterAsync(cancellationToken).ConfigureAwait(false)).ClusterId ?? "";
        var mirror = await Here.DescribeMirrorAsync(Name, cancellationToken).ConfigureAwait(false);
        return clusterId == mirror.SourceClusterId
            ? new MirrorView(mirror, topics.ToDictionary(topic => topic.Name)) { Copies = copies, ReadAt = readAt }
            : throw new KafkaException(
                ErrorCode.InconsistentClusterId,
                $"mirror {Name} copies cluster {mirror.SourceClusterId}, but the source is now cluster {clusterId}");
    }

    /// <summary>Sets and removes notes of the mirror.</summary>
    public Task NoteAsync(IEnumerable<KeyValuePair<string, string?>> notes, CancellationToken cancellationToken) =>
        MirrorNotes.WriteAsync(Here, Name, notes, cancellationToken);

    /// <summary>An answer about ACLs; null from a cluster that has no such thing.</summary>
    public static async Task<T?> IfSecuredAsync<T>(Task<T> answer)
    {
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode is ErrorCode.SecurityDisabled or ErrorCode.UnsupportedVersion)
        {
            return default;
        }
    }

    /// <summary>Does the same for many things side by side. One that fails does not stop the others.</summary>
    /// <returns>Why they failed, sorted.</returns>
    internal static Task<List<string>> ForEachAsync<T>(
        IEnumerable<T> items, Func<T, Task> work, CancellationToken cancellationToken) =>
        ForEachAsync(items, work, stopsAll: _ => false, cancellationToken);

    /// <summary>The same, but no more work begins after an error that all the rest would meet too.</summary>
    internal static async Task<List<string>> ForEachAsync<T>(
        IEnumerable<T> items, Func<T, Task> work, Func<ErrorCode, bool> stopsAll, CancellationToken cancellationToken)
    {
        ConcurrentQueue<string> problems = [];
        var waiting = new ConcurrentQueue<T>(items);
        await Task.WhenAll(Enumerable.Range(0, Math.Min(waiting.Count, RequestsAtOnceMax)).Select(_ => WorkAsync()))
            .ConfigureAwait(false);
        return [.. problems.Distinct().Order(StringComparer.Ordinal)];

        async Task WorkAsync()
        {
            while (waiting.TryDequeue(out var item))
            {
                cancellationToken.ThrowIfCancellationRequested();
                try
                {
                    await work(item).ConfigureAwait(false);
                }
                catch (KafkaException e)
                {
                    problems.Enqueue(e.Message);
                    if (stopsAll(e.ErrorCode))
                    {
                        waiting.Clear();
                    }
                }
            }
        }
    }
}
