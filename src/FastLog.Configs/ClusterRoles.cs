using System.Globalization;

namespace FastLog.Configs;

/// <summary>
/// Works out from the keys about the quorum what this node is in its cluster, and refuses what contradicts itself, as
/// Kafka does. Without any of these keys the node is a cluster by itself.
/// </summary>
internal sealed class ClusterRoles
{
    private const string VotersKey = "controller.quorum.voters";
    private const string ServersKey = "controller.quorum.bootstrap.servers";
    private const string NamesKey = "controller.listener.names";

    private readonly BrokerConfigValues _values;
    private readonly int _nodeId;

    private ClusterRoles(BrokerConfigValues values, int nodeId)
    {
        _values = values;
        _nodeId = nodeId;
        var roles = Split("process.roles");
        Voters = [.. Split(VotersKey).Select(ParseVoter)];
        BootstrapServers = [.. Split(ServersKey).Select(ParseServer)];
        NamesQuorum = Voters.Count > 0 || BootstrapServers.Count > 0;
        IsBroker = roles.Contains("broker") || roles.Length == 0;
        IsController = roles.Contains("controller") || roles.Length == 0 || (IsBroker && !NamesQuorum);
        IsControllerUnasked = IsController && !roles.Contains("controller");
    }

    public IReadOnlyList<VoterAddress> Voters { get; }

    public IReadOnlyList<HostAndPort> BootstrapServers { get; }

    public bool IsBroker { get; }

    public bool IsController { get; }

    /// <summary>Whether the node is a controller only because there is no other.</summary>
    public bool IsControllerUnasked { get; }

    /// <summary>Where the static voters say that other nodes find this one; null when they do not. A single voter on
    /// the loopback says nothing of that: nodes that are added to it may be on other machines.</summary>
    public HostAndPort? OwnVoterAddress => Voters is [var only] && IsLoopback(only.Address.Host)
        ? null
        : Voters.FirstOrDefault(voter => voter.NodeId == _nodeId)?.Address;

    private bool NamesQuorum { get; }

    /// <exception cref="ConfigException">The keys contradict each other.</exception>
    public static ClusterRoles From(BrokerConfigValues values, int nodeId)
    {
        var roles = new ClusterRoles(values, nodeId);
        roles.CheckVoters();
        return roles;
    }

    /// <summary>Whether nobody else is named as a controller. A bootstrap server is this node when it is one of its own
    /// listeners.</summary>
    public bool IsQuorumOfOne(BrokerListeners listeners, string machineHostName)
    {
        if (!IsController || Voters.Any(voter => voter.NodeId != _nodeId))
        {
            return false;
        }

        // Nodes on one machine can have the same port if each listens on a loopback address of its own.
        var loopbacks = BootstrapServers.Select(server => server.Host)
            .Where(host => host.StartsWith("127.", StringComparison.Ordinal)).ToHashSet();
        var hasNeighbours = loopbacks.Count > 1 && listeners.OfController.Any(own => loopbacks.Contains(own.Host));
        return Voters.Count > 0 || (!hasNeighbours && BootstrapServers.All(server => listeners.OfController.Any(
            own => own.Port == server.Port && IsHere(server.Host, own, machineHostName))));
    }

    /// <exception cref="ConfigException">The listeners are not those of such a node.</exception>
    public void CheckListeners(BrokerListeners listeners, bool isQuorumOfOne)
    {
        if (!IsBroker && !NamesQuorum)
        {
            throw ConfigException.About(VotersKey, "no voter is given (expected id@host:port of every controller)");
        }

        // A single node that needs no listener for controllers may name one all the same.
        if (isQuorumOfOne && IsBroker)
        {
            return;
        }

        if (listeners.ControllerNames.Count == 0)
        {
            throw ConfigException.About(
                NamesKey, "no listener is given (expected a listener name, such as CONTROLLER)");
        }

        if (IsController && listeners.OfController.Count == 0)
        {
            throw ConfigException.About(
                NamesKey, $"{listeners.ControllerNames[0]} is not a listener (expected a name from listeners)");
        }

        if (!IsController && listeners.OfController.Count > 0)
        {
            throw ConfigException.About(
                "listeners",
                $"{listeners.OfController[0].Name} is a controller listener, but this node is only a broker (expected "
                + "no name from controller.listener.names)");
        }
    }

    private static bool IsLoopback(string host) =>
        host is "localhost" or "::1" || host.StartsWith("127.", StringComparison.Ordinal);

    private static bool IsHere(string host, Listener own, string machineHostName) =>
        IsLoopback(host)
        || string.Equals(host, own.Host, StringComparison.OrdinalIgnoreCase)
        || string.Equals(host, machineHostName, StringComparison.OrdinalIgnoreCase);

    private static VoterAddress ParseVoter(string text)
    {
        var at = text.IndexOf('@', StringComparison.Ordinal);
        var isId = int.TryParse(
            text.AsSpan(0, Math.Max(at, 0)), NumberStyles.None, CultureInfo.InvariantCulture, out var id);
        return isId && HostAndPort.TryParse(text[(at + 1)..]) is { } address
            ? new VoterAddress(id, address)
            : throw ConfigException.About(VotersKey, $"{Quoted.Value(text)} is not a voter (expected id@host:port)");
    }

    private static HostAndPort ParseServer(string text) =>
        HostAndPort.TryParse(text)
        ?? throw ConfigException.About(ServersKey, $"{Quoted.Value(text)} is not an address (expected host:port)");

    private void CheckVoters()
    {
        var twice = Voters.GroupBy(voter => voter.NodeId).FirstOrDefault(group => group.Count() > 1);
        if (twice is not null)
        {
            throw ConfigException.About(VotersKey, $"voter {twice.Key} is listed twice (expected each id once)");
        }

        var isVoter = Voters.Any(voter => voter.NodeId == _nodeId);
        if (IsController && Voters.Count > 0 && !isVoter)
        {
            throw ConfigException.About(
                VotersKey,
                $"this node, {_nodeId}, is a controller but not among the voters (expected {_nodeId}@host:port too)");
        }

        if (!IsController && isVoter)
        {
            throw ConfigException.About(
                VotersKey,
                $"this node, {_nodeId}, is listed as a voter but is only a broker (expected other nodes, or controller "
                + "in process.roles)");
        }
    }

    private string[] Split(string key) =>
        (_values.Get(key).Value ?? "").Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
