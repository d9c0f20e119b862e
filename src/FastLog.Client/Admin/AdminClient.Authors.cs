using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>The history of changes.</content>
public sealed partial class AdminClient
{
    /// <summary>Who changed what, the newest first. A user sees the changes of what the user may describe.</summary>
    /// <exception cref="KafkaException">No broker answers, or the cluster keeps no history.</exception>
    public async Task<IReadOnlyList<RecordedChange>> ListChangesAsync(
        ChangeFilter filter, CancellationToken cancellationToken = default) =>
        (await DescribeHistoryAsync(filter, cancellationToken).ConfigureAwait(false)).Changes;

    /// <summary>The entries of <see cref="ListChangesAsync"/>, and where some may be missing.</summary>
    /// <exception cref="KafkaException">No broker answers, or the cluster keeps no history.</exception>
    public async Task<RecordedHistory> DescribeHistoryAsync(
        ChangeFilter filter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(filter);
        var request = new DescribeChangesRequest
        {
            Kind = filter.Kind ?? "",
            ResourceType = filter.ResourceType ?? "",
            Resource = filter.Resource ?? "",
            User = filter.User ?? "",
            Text = filter.Text ?? "",
            SinceMs = filter.SinceMs ?? 0,
            Limit = filter.Limit,
        };
        var answer = await _cluster.AskAnyAsync(AskAsync, cancellationToken).ConfigureAwait(false);
        if (answer.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            // Beside brokers of Kafka there may be some that have a history.
            await _cluster.RefreshAsync([], false, cancellationToken).ConfigureAwait(false);
            foreach (var broker in _cluster.Metadata.Brokers
                .TakeWhile(_ => answer.ErrorCode == ErrorCode.UnsupportedVersion))
            {
                try
                {
                    var other = await _cluster.BrokerAsync(broker.NodeId, ConnectionUse.Requests, cancellationToken)
                        .ConfigureAwait(false);
                    answer = await AskAsync(other, cancellationToken).ConfigureAwait(false);
                }
                catch (KafkaException e) when (e.ErrorCode.IsRetriable())
                {
                    // The next broker may be running.
                }
            }
        }

        if (answer.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            throw new KafkaException(
                answer.ErrorCode, "the brokers that answer keep no history: they run Kafka or an earlier FastLog");
        }

        ThrowOnError(answer.ErrorCode, "history", null);
        return new(
            [.. answer.Changes.Select(entry => ChangeIn(entry.Data))],
            [
                .. answer.Gaps.Select(gap => new HistoryGap(
                    gap.Kind, gap.ResourceType, gap.Count, gap.FirstTimeMs, gap.LastTimeMs, [.. gap.Users])),
            ]);

        Task<DescribeChangesResponse> AskAsync(BrokerConnection connection, CancellationToken token) =>
            connection.Supports(request.ApiKey, 0)
                ? connection.RequestAsync(request, token)
                : Task.FromResult(new DescribeChangesResponse { ErrorCode = ErrorCode.UnsupportedVersion });
    }

    private static RecordedChange ChangeIn(ReadOnlyMemory<byte> bytes)
    {
        var data = new ChangeData();
        VersionPrefixed.Decode(data, bytes);
        return new(
            data.TimeMs,
            data.Kind,
            data.ResourceType,
            data.Resource,
            data.Topic.Length > 0 ? data.Topic : null,
            [.. data.Details],
            data.User,
            data.Address,
            data.ClientId,
            data.Count,
            data.FirstTimeMs);
    }
}
