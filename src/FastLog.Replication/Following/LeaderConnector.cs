using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Connecting;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>Reaches other brokers through the listener that brokers use among themselves.</summary>
/// <param name="nodeId">This broker, as the others log it.</param>
/// <param name="options">Which listener, and how long an answer may take.</param>
/// <param name="endPointOf">Where a broker listens.</param>
/// <param name="blocks">Where received bytes live; stays the caller's.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where trouble with the login is told.</param>
internal sealed class LeaderConnector(
    int nodeId,
    Func<ReplicationConfig> options,
    Func<int, string, BrokerEndPoint?> endPointOf,
    BlockPool blocks,
    TimeProvider time,
    ILogger logger) : ILeaderConnector
{
    // Topics are asked for by their ids.
    private const short FetchVersionMin = 13;

    /// <summary>Whether the connections serve repairs and scrubbing, which wait for the disk after each answer and so
    /// must not go on where the sockets are watched.</summary>
    public bool IsForRepair { get; init; }

    public async Task<ILeaderConnection> ConnectAsync(int brokerId, CancellationToken cancellation)
    {
        var config = options();
        var found = endPointOf(brokerId, config.InterBrokerListener)
            ?? throw new IOException($"broker {brokerId} has no listener {config.InterBrokerListener}");
        var client = new NodeConnectionOptions
        {
            ClientId = IsForRepair ? $"broker-{nodeId}-repair" : $"broker-{nodeId}-fetcher",
            RequestTimeoutMs = config.SocketTimeoutMs,
            Security = config.Security,
            Logger = logger,
            ContinuesOnReadLoop = !IsForRepair,
            FollowsHost = true,
            TimeProvider = time,
        };
        var connection = await NodeConnection
            .OpenAsync(new NodeAddress(found.Host, found.Port), client, blocks, cancellation)
            .ConfigureAwait(false);
        var version = connection.VersionOf(ApiKey.Fetch);
        if (version >= FetchVersionMin)
        {
            return new LeaderConnection(connection, version);
        }

        await connection.DisposeAsync().ConfigureAwait(false);
        throw new IOException(
            $"broker {brokerId} supports Fetch only up to version {version}, "
            + $"but replication needs version {FetchVersionMin}");
    }
}
