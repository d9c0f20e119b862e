using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Which topics belong to a mirror.</content>
public sealed partial class AdminClient
{
    /// <summary>The topics that only a mirror may write to, each with the name of its mirror. One broker is asked, so
    /// this is cheaper than <see cref="ListMirrorsAsync"/>.</summary>
    /// <exception cref="KafkaException">No broker answers, ClusterAuthorizationFailed, ...</exception>
    public async Task<IReadOnlyDictionary<string, string>> ListMirroredTopicsAsync(
        CancellationToken cancellationToken = default)
    {
        var request = new DescribeMirrorsRequest { IncludePartitions = false };
        var answer = await _cluster.AskAnyAsync(
            (connection, token) => connection.Supports(request.ApiKey, 0)
                ? connection.RequestAsync(request, token)
                : Task.FromResult(new DescribeMirrorsResponse()),
            cancellationToken).ConfigureAwait(false);
        ThrowOnError(answer.ErrorCode, "mirrors", answer.ErrorMessage);
        return answer.Topics.Where(topic => topic.State != (sbyte)MirrorState.Switched)
            .DistinctBy(topic => topic.Name)
            .ToDictionary(topic => topic.Name, topic => topic.Mirror);
    }
}
