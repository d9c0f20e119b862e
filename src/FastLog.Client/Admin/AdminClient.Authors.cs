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
        var answer = await _cluster.AskAnyAsync(
            (connection, token) => connection.Supports(request.ApiKey, 0)
                ? connection.RequestAsync(request, token)
                : Task.FromResult(new DescribeChangesResponse { ErrorCode = ErrorCode.UnsupportedVersion }),
            cancellationToken).ConfigureAwait(false);
        if (answer.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            throw new KafkaException(
                answer.ErrorCode, "the broker keeps no history of changes: it runs Kafka or an earlier FastLog");
        }

        ThrowOnError(answer.ErrorCode, "history", null);
        return new(
            [.. answer.Changes.Select(entry => ChangeIn(entry.Data))],
            [
                .. answer.Gaps.Select(gap => new HistoryGap(
                    gap.Kind, gap.ResourceType, gap.Count, gap.FirstTimeMs, gap.LastTimeMs, [.. gap.Users])),
            ]);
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
