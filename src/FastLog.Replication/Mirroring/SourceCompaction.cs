using System.Collections.Concurrent;
using System.Globalization;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using FastLog.Security.Connecting;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// For how long a source keeps the tombstones of its compacted topics. The copy's configs cannot tell: an operator may
/// have overridden them, and they follow the source only while the topic is being copied.
/// </summary>
internal sealed class SourceCompaction(ReplicationContext context)
{
    private const string PolicyKey = "cleanup.policy";
    private const string KeptKey = "delete.retention.ms";
    private const int RefreshMs = 10_000;

    // The listing waits for this answer, and so does the change to a new leader of the source.
    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, (bool IsCompacted, long? KeptMs)> _topics = [];
    private (string[]? Topics, long AtMs) _asked;

    /// <summary>Null when the source does not compact the topic, or does not show its configs.</summary>
    public long? TombstonesKeptMs(string topic) => _topics.GetValueOrDefault(topic).KeptMs;

    public bool IsCompacted(string topic) => _topics.GetValueOrDefault(topic).IsCompacted;

    /// <summary>Asks the source, unless it has lately answered for the same topics.</summary>
    public async Task RefreshAsync(NodeConnection connection, string[] topics, CancellationToken stopping)
    {
        if (topics.Length == 0 || (topics == _asked.Topics && context.NowMs < _asked.AtMs + RefreshMs))
        {
            return;
        }

        var request = new DescribeConfigsRequest();
        foreach (var topic in topics)
        {
            var resource = request.Resources.Add();
            (resource.ResourceType, resource.ResourceName) = ((sbyte)ConfigResourceType.Topic, topic);
            resource.ConfigurationKeys = [PolicyKey, KeptKey];
        }

        using var overdue = new CancellationTokenSource(AnswerTimeMax, context.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(overdue.Token, stopping);
        try
        {
            Note(await connection.RequestAsync(request, limit.Token).ConfigureAwait(false), topics);
            _asked = (topics, context.NowMs);
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            _asked = (topics, context.NowMs);
        }
        catch (RequestFailedException)
        {
            // Whatever a consumer can read is copied. The last answer and the copy's own configs count meanwhile.
        }
    }

    private void Note(DescribeConfigsResponse answer, string[] topics)
    {
        var shown = answer.Results.Where(one => one.ErrorCode == ErrorCode.None);
        foreach (var result in shown.IntersectBy(topics, one => one.ResourceName))
        {
            var isCompacted = ValueOf(PolicyKey)?.Contains("compact", StringComparison.Ordinal) == true;

            // Redpanda shows -1 where it keeps tombstones for ever.
            _topics[result.ResourceName] =
                isCompacted && long.TryParse(ValueOf(KeptKey), CultureInfo.InvariantCulture, out var ms) && ms >= 0
                    ? (true, ms)
                    : (isCompacted, null);

            string? ValueOf(string key) => result.Configs.FirstOrDefault(one => one.Name == key)?.Value;
        }
    }
}
