using FastLog.Client;
using FastLog.Network.Transport;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mirrors;

/// <summary>A machine that runs the admin client that ships, and the operations that stand on it.</summary>
internal sealed class OperatorMachine(SimulatedWorld world, BrokerCluster cluster, int id) : SimulatedMachine(world, id)
{
    private const int AnswerMsMax = 2_000;

    private SimulatedEnvironment? _environment;

    public static string AddressOf(BrokerCluster site) =>
        string.Join(',', site.Brokers.Select(broker => $"{broker.Host}:{NodeMachine.BrokerPort}"));

    public AdminClient Connect(BrokerCluster site) => new(new()
    {
        BootstrapServers = AddressOf(site),
        ConnectTimeoutMs = AnswerMsMax,
        RequestTimeoutMs = AnswerMsMax,
        ApiTimeoutMs = AnswerMsMax,
        TimeProvider = Clock,
    });

    /// <summary>Runs a command again and again, until it ends without an error.</summary>
    public async Task RetryAsync(Func<Task> command)
    {
        while (!await TryAsync(command))
        {
            await PauseAsync(World.Random.Next(100, 500));
        }
    }

    public async Task<bool> TryAsync(Func<Task> command)
    {
        try
        {
            await command();
            return true;
        }
        catch (KafkaException e)
        {
            World.History.Note($"operator {this} is told: {e.Message}");
            return false;
        }
    }

    protected override void Run(Action action)
    {
        if (_environment is null)
        {
            _environment = new(Clock, World.Random, After);
            _environment.Replace<INetwork>(_ => new NodeNetwork(cluster, this));
        }

        using (_environment.Enter())
        {
            action();
        }
    }

    protected override void OnStart()
    {
    }

    protected override void OnEnd() => _environment = null;
}
