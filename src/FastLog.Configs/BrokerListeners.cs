using FastLog.Security;

namespace FastLog.Configs;

/// <summary>Works out which addresses to open and which to tell clients, from the keys about listeners.</summary>
internal sealed class BrokerListeners
{
    private readonly BrokerConfigValues _values;
    private readonly ClusterRoles _roles;
    private readonly Dictionary<string, SecurityProtocol> _protocols;

    private BrokerListeners(BrokerConfigValues values, ClusterRoles roles, string machineHostName)
    {
        _values = values;
        _roles = roles;
        ControllerNames = Names(values.Get("controller.listener.names").Value);
        _protocols = ListenerParser.ParseProtocols(
            "listener.security.protocol.map", values.Get("listener.security.protocol.map").Value ?? "");
        AddControllerProtocols();
        var all = ToOpen();
        Opened = [.. all.Where(listener => !IsOfController(listener.Name))];
        OfController = [.. all.Where(listener => IsOfController(listener.Name))];
        CheckOpened();
        var advertised = ToAdvertise(machineHostName);
        Advertised = [.. advertised.Where(listener => !IsOfController(listener.Name))];
        AdvertisedOfController = [.. advertised.Where(listener => IsOfController(listener.Name))];
        CheckAdvertised();
        InterBrokerName = FindInterBrokerName();
    }

    /// <summary>The listeners for clients to open, in the order given.</summary>
    public IReadOnlyList<Listener> Opened { get; }

    /// <summary>What clients are told, in the order given.</summary>
    public IReadOnlyList<Listener> Advertised { get; }

    /// <summary>The listeners for nodes of the cluster to open, in the order given.</summary>
    public IReadOnlyList<Listener> OfController { get; }

    /// <summary>What other nodes are told of them.</summary>
    public IReadOnlyList<Listener> AdvertisedOfController { get; }

    /// <summary>The listener over which brokers reach each other; null on a controller that is not told.</summary>
    public string? InterBrokerName { get; }

    /// <summary>The names in <c>controller.listener.names</c>, in capital letters.</summary>
    public IReadOnlyList<string> ControllerNames { get; }

    /// <exception cref="ConfigException">The listeners cannot be used.</exception>
    public static BrokerListeners From(BrokerConfigValues values, ClusterRoles roles, string machineHostName) =>
        new(values, roles, machineHostName);

    /// <summary>What a listener speaks, be it this node's or another's; null for a name that has no protocol.</summary>
    public SecurityProtocol? FindProtocol(string name) =>
        _protocols.TryGetValue(name, out var protocol) ? protocol : null;

    private static string[] Names(string? list) =>
        (list ?? "").ToUpperInvariant().Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private bool IsOfController(string name) => ControllerNames.Contains(name);

    // Whoever names a listener for controllers and no protocols at all means plaintext, as in Kafka, unless another
    // listener shows that he cares.
    private void AddControllerProtocols()
    {
        var names = ListenerParser.Parse("listeners", _values.Get("listeners").Value ?? "").Select(one => one.Name);
        if (!_values.IsSet("listener.security.protocol.map")
            && ControllerNames.Concat(names).All(name =>
                _protocols.GetValueOrDefault(name) == SecurityProtocol.Plaintext))
        {
            foreach (var name in ControllerNames)
            {
                _protocols.TryAdd(name, SecurityProtocol.Plaintext);
            }
        }
    }

    private List<Listener> ToOpen()
    {
        const string key = "listeners";
        var opened = new List<Listener>();
        foreach ((var name, var host, var port) in ListenerParser.Parse(key, _values.Get(key).Value ?? ""))
        {
            if (port != 0 && opened.Any(other => other.Port == port && other.Host == host))
            {
                throw ConfigException.About(key, $"{host}:{port} is listed twice (expected another port)");
            }

            opened.Add(new Listener(name, ProtocolOf(name), host, port));
        }

        return opened;
    }

    private void CheckOpened()
    {
        const string key = "listeners";
        if (_roles.IsBroker && Opened.Count == 0)
        {
            throw ConfigException.About(
                key, "no listener is left for clients (expected one that the controller does not use)");
        }

        if (!_roles.IsBroker && Opened.Count > 0)
        {
            throw ConfigException.About(
                key,
                $"{Opened[0].Name} is a client listener, but this node is only a controller (expected only names from "
                + "controller.listener.names)");
        }
    }

    private SecurityProtocol ProtocolOf(string name)
    {
        return _protocols.TryGetValue(name, out var protocol)
            ? protocol
            : throw ConfigException.About(
                "listeners",
                $"{name} has no security protocol (expected {name}:PLAINTEXT in listener.security.protocol.map)");
    }

    private List<Listener> ToAdvertise(string machineHostName)
    {
        const string key = "advertised.listeners";
        List<Listener> given = [];
        foreach ((var name, var host, var port) in
            _values.Get(key).Value is { } list ? ListenerParser.Parse(key, list) : [])
        {
            var opened = Opened.Concat(OfController).FirstOrDefault(listener => listener.Name == name)
                ?? throw ConfigException.About(key, $"{name} is not a listener (expected a name from listeners)");
            given.Add(opened with { Host = host.Length == 0 ? machineHostName : host, Port = port });
        }

        if (given.Find(listener => listener.IsOnEveryInterface) is { } everywhere)
        {
            throw ConfigException.About(
                key, $"clients cannot connect to {everywhere} (expected an address that clients can reach)");
        }

        // A list that is given is all that clients are told; controllers are found through their listeners anyway.
        var others = _values.Get(key).Value is null ? Opened.Concat(OfController) : OfController;
        given.AddRange(others
            .Where(listener => given.TrueForAll(other => other.Name != listener.Name))
            .Select(AtVoterAddress)
            .Select(listener => listener.IsOnEveryInterface ? listener with { Host = machineHostName } : listener));
        return given;
    }

    // Other nodes reach a static voter at that address, and may not know its machine's name. As in Kafka, this holds
    // for the first of controller.listener.names, which is the one that they use.
    private Listener AtVoterAddress(Listener listener) =>
        listener.IsOnEveryInterface && ControllerNames is [var first, ..] && listener.Name == first
        && _roles.OwnVoterAddress is { } address
            ? listener with { Host = address.Host, Port = address.Port }
            : listener;

    private void CheckAdvertised()
    {
        if (_roles.IsBroker && Advertised.Count == 0)
        {
            throw ConfigException.About(
                "advertised.listeners",
                    "no listener is left for clients (expected one that the controller does not use)");
        }
    }

    private string? FindInterBrokerName()
    {
        const string key = "inter.broker.listener.name";
        var name = _values.Get(key).Value?.Trim().ToUpperInvariant();
        if (name is not null && _values.IsSet("security.inter.broker.protocol"))
        {
            throw ConfigException.About(
                key, "security.inter.broker.protocol is also set (expected only one of the two)");
        }

        if (!_roles.IsBroker)
        {
            // A controller may be told by which name brokers listen for each other.
            return name;
        }

        if (name is null)
        {
            return OfInterBrokerProtocol();
        }

        return Opened.Any(listener => listener.Name == name)
            ? name
            : throw ConfigException.About(
                key, $"{Quoted.Value(name)} is not a listener (expected a name from listeners)");
    }

    private string OfInterBrokerProtocol()
    {
        const string key = "security.inter.broker.protocol";
        var wanted = _values.Get(key).Value!;
        var found = Advertised.FirstOrDefault(listener => listener.SecurityProtocol.Name() == wanted);
        if (found is null && _values.IsSet(key))
        {
            throw ConfigException.About(key, $"no listener uses {wanted} (expected one that does)");
        }

        return (found ?? Advertised[0]).Name;
    }
}
