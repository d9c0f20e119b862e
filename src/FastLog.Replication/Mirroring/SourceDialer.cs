using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Connecting;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Mirroring;

/// <summary>Opens connections to a mirror's source, and to no other cluster that has its address by now.</summary>
internal sealed class SourceDialer(
    MirrorImage mirror, BrokerConfig broker, BlockPool blocks, TimeProvider time, ILogger logger)
{
    // Kafka 2.1, the first that sends every codec.
    private const short FetchVersionMin = 10;

    private const int AttemptsMax = 4;

    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);

    private volatile ClientSecurity? _security;

    public MirrorImage Mirror => mirror;

    public IReadOnlyList<NodeAddress> Bootstrap { get; } =
        [.. (HostAndPort.TryParseList(mirror.BootstrapServers) ?? []).Select(at => new NodeAddress(at.Host, at.Port))];

    /// <summary>Connects to the first of some brokers that answers, and has it list some topics. A broker that takes
    /// long does not hold up the next.</summary>
    /// <exception cref="RequestFailedException">None does; INCONSISTENT_CLUSTER_ID if another cluster did.</exception>
    public async Task<(NodeConnection Connection, MetadataResponse Listing)> OpenAsync(
        IEnumerable<NodeAddress> addresses, string[] topics, CancellationToken cancellation)
    {
        RequestFailedException? told = null;
        List<Task<(NodeConnection, MetadataResponse)>> attempts = [];
        using var settled = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var next = addresses.GetEnumerator();
        try
        {
            while (next.MoveNext() is var hasNext && (hasNext || attempts.Count > 0))
            {
                if (hasNext)
                {
                    attempts.Add(OpenAsync(next.Current, topics, settled.Token));
                }

                var first = Task.WhenAny(attempts);
                var patience = attempts.Count < AttemptsMax && hasNext ? HeadStart : Timeout.InfiniteTimeSpan;
                await ((Task)first).WaitAsync(patience, time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (attempts.Find(attempt => attempt.IsCompleted) is not { } ended)
                {
                    continue;
                }

                try
                {
                    attempts.Remove(ended);
                    return await ended.ConfigureAwait(false);
                }
                catch (RequestFailedException failure)
                {
                    // A secret may have been replaced: the next attempt reads it again.
                    _security = null;
                    told = told is null or { ErrorCode: ErrorCode.NetworkException } ? failure : told;
                }
                catch (FormatException failure)
                {
                    throw new RequestFailedException(ErrorCode.InvalidConfig, failure.Message, failure);
                }
            }
        }
        finally
        {
            await AbandonAsync(attempts, settled).ConfigureAwait(false);
        }

        throw told ?? new RequestFailedException(ErrorCode.InvalidRequest, "no address is known (expected HOST:PORT)");
    }

    private static async Task AbandonAsync(
        List<Task<(NodeConnection, MetadataResponse)>> attempts, CancellationTokenSource settled)
    {
        if (attempts.Count > 0)
        {
            await settled.CancelAsync().ConfigureAwait(false);
        }

        foreach (var attempt in attempts)
        {
            await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (attempt.IsCompletedSuccessfully)
            {
                var (connection, _) = await attempt.ConfigureAwait(false);
                await connection.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task<(NodeConnection, MetadataResponse)> OpenAsync(
        NodeAddress address, string[] topics, CancellationToken cancellation)
    {
        var options = new NodeConnectionOptions
        {
            ClientId = mirror.Properties.GetValueOrDefault("client.id") ?? $"fastlog-mirror-{mirror.Name}",
            RequestTimeoutMs = broker.Replication.SocketTimeoutMs,
            Security = _security ??= mirror.SecurityOn(broker),
            Logger = logger,
            TimeProvider = time,
            IsAnyServer = true,

            // An answer may be as large as a request, or as a full fetch with its headers.
            Limits = AnswerLimits.OfProcess with
            {
                BytesMax = (int)Math.Clamp(
                    2L * broker.Replication.MirrorFetchBytesMax, broker.SocketRequestBytesMax, int.MaxValue),
            },
        };
        var connection = await NodeConnection.OpenAsync(address, options, blocks, cancellation).ConfigureAwait(false);
        try
        {
            if (connection.VersionOf(ApiKey.Fetch) < FetchVersionMin)
            {
                throw new RequestFailedException(
                    ErrorCode.UnsupportedVersion,
                    $"{address} is older than Kafka 2.1, or a service without version {FetchVersionMin} of Fetch");
            }

            var request = new MetadataRequest
            {
                Topics = [.. topics.Select(name => new MetadataRequest.MetadataRequestTopic { Name = name })],
                AllowAutoTopicCreation = false,
                IncludeFormerIds = true,
            };
            var listing = await connection.RequestAsync(request, cancellation).ConfigureAwait(false);
            return mirror.SourceClusterId.Length == 0 || listing.ClusterId == mirror.SourceClusterId
                ? (connection, listing)
                : throw new RequestFailedException(
                    ErrorCode.InconsistentClusterId,
                    MirrorAdvice.Replaced(address.ToString(), listing.ClusterId, mirror.SourceClusterId));
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
