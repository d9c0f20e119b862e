using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Clients;

/// <summary>
/// A client on a machine of its own, written as one asynchronous method: it asks brokers in Kafka's messages and waits
/// on the simulated clock. <see cref="BrokerCluster"/> takes clients of any kind.
/// </summary>
internal abstract class SimulatedClient(SimulatedWorld world, BrokerCluster cluster, int id)
    : SimulatedMachine(world, id)
{
    private const int AnswerMsMax = 1_500;

    private readonly Dictionary<(string Topic, int Partition), int> _leaderEpochs = [];
    private readonly Dictionary<int, ClientConnection> _connections = [];
    private int _producersCount;
    private int? _silentBrokerId;

    /// <summary>Whether it has done all, as <see cref="BrokerCluster.IsEnding"/> asks for.</summary>
    public bool IsDone { get; private set; }

    protected BrokerCluster Cluster => cluster;

    protected sealed override void OnStart() => Begin(async () =>
    {
        await RunAsync();
        IsDone = true;
    });

    protected sealed override void OnEnd()
    {
        IsDone = false;
        _connections.Clear();
    }

    /// <summary>An id far above those that brokers give out.</summary>
    protected long NewProducerId() => (Id * 1_000_000L) + ++_producersCount;

    /// <summary>What the client does, until <see cref="BrokerCluster.IsEnding"/>.</summary>
    protected abstract Task RunAsync();

    /// <summary>Asks a broker.</summary>
    /// <returns>The answer; null when none came, and nobody knows what became of the request.</returns>
    protected async Task<TResponse?> AskAsync<TResponse>(
        int brokerId, IRequest<TResponse> request, short? version = null, int timeoutMs = AnswerMsMax)
        where TResponse : class, IResponse, new()
    {
        if (_connections.GetValueOrDefault(brokerId) is not { IsOpen: true } connection)
        {
            _connections[brokerId] = connection = new(cluster.Connect(this, brokerId, NodeMachine.BrokerPort));
        }

        var response = await connection.AskAsync(
            request, version ?? ApiCatalog.Get(request.ApiKey).MaxSentVersion, timeoutMs);
        _silentBrokerId = response is null ? brokerId : _silentBrokerId;
        return response;
    }

    protected void Disconnect(int brokerId) => _connections.GetValueOrDefault(brokerId)?.Close();

    protected bool IsConnectedTo(int brokerId) => _connections.GetValueOrDefault(brokerId) is { IsOpen: true };

    /// <summary>Asks any brokers until one of them knows who leads a partition, and knows it as well as those asked
    /// before: a leader of earlier may not have heard that it leads no more (KIP-320).</summary>
    protected async Task<PartitionPlace> FindAsync(string topic, int partition)
    {
        while (true)
        {
            var request = new MetadataRequest { AllowAutoTopicCreation = false, Topics = [] };
            request.Topics.Add().Name = topic;
            var response = await AskAsync(PickBrokerId(), request);
            if (response?.Topics[0] is { } found && found.Partitions.Count > partition
                && found.Partitions[partition] is { LeaderId: >= 0 } place
                && place.LeaderEpoch >= _leaderEpochs.GetValueOrDefault((topic, partition)))
            {
                _leaderEpochs[(topic, partition)] = place.LeaderEpoch;
                return new PartitionPlace(found.TopicId, place.LeaderId, place.LeaderEpoch, [.. place.ReplicaNodes]);
            }

            await PauseAsync(World.Random.Next(10, 200));
        }
    }

    // Where a silent broker is got round in seconds, a client that asks it again and again would hide that.
    private int PickBrokerId() => World.Pick(
        cluster.Brokers.Where(one => one.Id != _silentBrokerId || !cluster.Plan.HasDefaultTimeouts).ToList()).Id;
}
