using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Load.Connecting;

/// <summary>Connections to the broker that coordinates all groups of a load.</summary>
internal sealed class CoordinatorConnections : IAsyncDisposable
{
    private const int KeysPerRequest = 200;
    private const short FirstVersionOfManyKeys = 4;
    private const int RequestTimeoutMs = 120_000;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PatienceMax = TimeSpan.FromSeconds(60);

    private readonly BlockPool _pool = new();
    private readonly List<BrokerConnection> _connections = [];

    /// <summary>All of them.</summary>
    public IReadOnlyList<BrokerConnection> All => _connections;

    /// <summary>Finds the coordinator and connects.</summary>
    /// <param name="target">The broker to ask.</param>
    /// <param name="groupIds">The groups.</param>
    /// <param name="count">How many connections.</param>
    /// <param name="continuesOnReadLoop">See <see cref="OutgoingConnectionOptions.ContinuesOnReadLoop"/>.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="LoadFailedException">There is no coordinator, or more than one.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached.</exception>
    public async Task OpenAsync(
        LoadTarget target,
        IReadOnlyList<string> groupIds,
        int count,
        bool continuesOnReadLoop,
        CancellationToken cancellationToken)
    {
        await using var asking = await target.ConnectAsync(_pool, cancellationToken).ConfigureAwait(false);
        var coordinator = await FindAsync(asking, groupIds, cancellationToken).ConfigureAwait(false);

        // A JoinGroup is answered when the whole group has joined.
        var options = target.Client with { RequestTimeoutMs = RequestTimeoutMs };
        while (_connections.Count < count)
        {
            _connections.Add(await BrokerConnection
                .OpenAsync(coordinator, options, _pool, continuesOnReadLoop, cancellationToken).ConfigureAwait(false));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (BrokerConnection connection in _connections)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }

        _pool.Dispose();
    }

    /// <summary>Repeats a request until a coordinator is ready, and returns the answer without errors.</summary>
    /// <exception cref="LoadFailedException">It has been long enough, or the error stays.</exception>
    public static async Task<TResponse> WhenReadyAsync<TResponse>(
        Func<Task<TResponse>> ask, Func<TResponse, IEnumerable<ErrorCode>> errorsOf, CancellationToken cancellation)
    {
        for (var sinceNs = MonotonicClock.NowNs; ; await Task.Delay(RetryPause, cancellation).ConfigureAwait(false))
        {
            var response = await ask().ConfigureAwait(false);
            var error = errorsOf(response).FirstOrDefault(code => code != ErrorCode.None);
            if (error == ErrorCode.None)
            {
                return response;
            }

            if (!IsPassing(error) || MonotonicClock.NowNs - sinceNs > PatienceMax.TotalNanoseconds)
            {
                throw new LoadFailedException($"the group coordinator returned {error}: {error.Message()}");
            }
        }
    }

    private static bool IsPassing(ErrorCode error) =>
        error is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator;

    private static async Task<BrokerEndpoint> FindAsync(
        BrokerConnection connection, IReadOnlyList<string> groupIds, CancellationToken cancellationToken)
    {
        if (connection.VersionOf(ApiKey.FindCoordinator) < FirstVersionOfManyKeys)
        {
            throw new LoadFailedException("the broker is too old for this load: it lacks FindCoordinator version 4");
        }

        HashSet<BrokerEndpoint> found = [];
        foreach (string[] keys in groupIds.Chunk(KeysPerRequest))
        {
            FindCoordinatorRequest request = new();
            Array.ForEach(keys, request.CoordinatorKeys.Add);
            var response = await WhenReadyAsync(
                () => connection.RequestAsync(request, cancellationToken),
                answer => answer.Coordinators.Select(one => one.ErrorCode),
                cancellationToken).ConfigureAwait(false);
            found.UnionWith(response.Coordinators.Select(one => new BrokerEndpoint(one.Host, one.Port)));
        }

        return found.Count == 1
            ? found.Single()
            : throw new LoadFailedException($"the groups have {found.Count} coordinators; this load measures one broker");
    }
}
