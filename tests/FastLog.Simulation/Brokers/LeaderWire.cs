using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// A follower's way to the brokers that lead. Every third run of a broker is of a release that knows nothing of
/// fetching ahead, as during an upgrade or its reversal.
/// </summary>
internal sealed class LeaderWire(BrokerCluster cluster, BrokerMachine broker) : ILeaderConnector
{
    public Task<ILeaderConnection> ConnectAsync(int brokerId, CancellationToken cancellation) =>
        Task.FromResult<ILeaderConnection>(new Connection(cluster, broker, brokerId));

    private sealed class Connection(BrokerCluster cluster, BrokerMachine broker, int leaderId)
        : ILeaderConnection, IDisposable
    {
        private readonly BrokerMachine _leader = cluster.Brokers[leaderId - 1];
        private int? _leaderBoot;

        public short FetchVersion => ApiCatalog.Get(ApiKey.Fetch).MaxVersion;

        public bool IsOpen => true;

        public async ValueTask<IDisposable> FetchAsync(FetchRequest request, FetchResponse response)
        {
            cluster.Synced.OnFetchSent(broker);
            var answer = await AskAsync(request);
            response.DecodeFrom(answer.ToArray(FetchVersion), FetchVersion);
            return this;
        }

        public Task<TResponse> RequestAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
            where TResponse : class, IResponse, new() => AskAsync(request);

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private async Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request)
            where TResponse : class, IResponse, new() =>
            await cluster.Wire.AskAsync(broker, _leader, Receive, request, cluster.Plan.Replication.SocketTimeoutMs)
            ?? throw new IOException($"broker {leaderId} does not answer");

        private void Receive(IRequest request, Action<IResponse?> answer)
        {
            _leaderBoot ??= _leader.BootsCount;
            if (_leaderBoot != _leader.BootsCount)
            {
                // A connection ends with the process that accepted it.
                answer(null);
            }
            else if (request is FetchRequest fetch && (leaderId + _leader.BootsCount) % 3 == 0)
            {
                AskOlderRelease(fetch, answer);
            }
            else
            {
                _leader.OnAsked(request, answer);
            }
        }

        private void AskOlderRelease(FetchRequest fetch, Action<IResponse?> answer)
        {
            foreach (var partition in fetch.Topics.SelectMany(topic => topic.Partitions))
            {
                partition.DurableOffset = -1;
            }

            _leader.OnAsked(fetch, response =>
            {
                (response as FetchResponse)?.HasMore = false;
                answer(response);
            });
        }
    }
}
