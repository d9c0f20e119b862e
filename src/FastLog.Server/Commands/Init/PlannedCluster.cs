using FastLog.Records;

namespace FastLog.Server.Commands.Init;

/// <summary>A node that <c>cluster init</c> has written a folder for.</summary>
/// <param name="Id">Its node.id.</param>
/// <param name="Host">Its name or address.</param>
/// <param name="Rack">Its broker.rack, or null.</param>
/// <param name="IsController">Whether it is a controller besides a broker.</param>
/// <param name="KeyStore">Where its newest certificate and key are in the cluster's folder.</param>
internal sealed record PlannedNode(int Id, string Host, string? Rack, bool IsController, string KeyStore)
{
    /// <summary>The name of its folder, which is also that of the copy in the home directory on its host.</summary>
    public string Folder() => $"fastlog-node-{Id}";

    /// <summary>The host as it is written before a colon.</summary>
    public string Bracketed() => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host;
}

/// <summary>A certificate authority of the cluster.</summary>
/// <param name="Certificates">What is trusted, as PEM.</param>
/// <param name="KeyFile">Where its key is in the cluster's folder; null for a CA that the user has brought.</param>
internal sealed record PlannedAuthority(string Certificates, string? KeyFile);

/// <summary>What a folder remembers of its cluster between runs. It is no record, whose text would show the password.
/// </summary>
internal sealed class PlannedCluster
{
    /// <summary>The format that this release writes, and the newest that it reads.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The listeners and their default ports, by the names that <c>--port</c> takes.</summary>
    public static readonly IReadOnlyDictionary<string, int> DefaultPorts =
        new Dictionary<string, int> { ["clients"] = 9092, ["controller"] = 9093, ["nodes"] = 9094, ["http"] = 9644 };

    public required int Format { get; init; }

    /// <summary>The name of its profile and its Prometheus job.</summary>
    public required string Name { get; init; }

    public required string ClusterId { get; init; }

    /// <summary>The password with which nodes log in to each other.</summary>
    public required string NodePassword { get; init; }

    public required IReadOnlyList<string> LogDirs { get; init; }

    /// <summary>The port of each listener that the nodes open.</summary>
    public required IReadOnlyDictionary<string, int> Ports { get; init; }

    public required List<PlannedNode> Nodes { get; init; }

    /// <summary>The highest id that was given out. A node that is forgotten does not free its id.</summary>
    public required int LastNodeId { get; set; }

    /// <summary>The CA of the nodes' certificates.</summary>
    public required PlannedAuthority Authority { get; set; }

    /// <summary>A new CA that is trusted already, and that the next renewal uses.</summary>
    public PlannedAuthority? NextAuthority { get; set; }

    /// <summary>The CA before <see cref="Authority"/>, while it is still trusted.</summary>
    public PlannedAuthority? FormerAuthority { get; set; }

    /// <summary>The contents of <c>ca.pem</c>.</summary>
    public string Trusted() => FormerAuthority?.Certificates + Authority.Certificates + NextAuthority?.Certificates;

    /// <summary>HOST:PORT of one of a node's listeners.</summary>
    public string AddressOf(PlannedNode node, string listener) => $"{node.Bracketed()}:{Ports[listener]}";

    /// <summary>Refuses what must not reach a script, whether it comes from the command line or from the file.
    /// </summary>
    /// <exception cref="FormatException">Something must not.</exception>
    public void Check()
    {
        if (!UuidText.TryParse(ClusterId, out _) || !InitWords.IsPlain(ClusterId))
        {
            throw new FormatException("the cluster's id is not valid");
        }

        if (NodePassword.Length == 0 || !NodePassword.All(char.IsAsciiLetterOrDigit))
        {
            throw new FormatException("the password of the nodes must consist of letters and digits");
        }

        InitWords.Name(Name, "a name for the cluster");
        RefuseTwice(LogDirs.Select(InitWords.LogDirectory), "the log directory");
        RefuseTwice(Nodes.Select(node => InitWords.Host(node.Host)), "the host");
        RefuseTwice(Ports.Values.Select(port => $"{port}"), "the port");
        if (DefaultPorts.Keys.Except(Ports.Keys).FirstOrDefault() is { } missing)
        {
            throw new FormatException($"the listener {missing} has no port");
        }

        // Replicas cannot be spread over racks if some brokers have none.
        var racks = Nodes.Select(node => node.Rack).OfType<string>().Select(InitWords.Rack).ToList();
        if (racks.Count > 0 && Nodes.Find(node => node.Rack is null) is { } without)
        {
            throw new FormatException($"{without.Host} has no rack: give all hosts one, as in HOST=RACK, or none");
        }
    }

    private static void RefuseTwice(IEnumerable<string> words, string what)
    {
        if (words.CountBy(word => word).FirstOrDefault(word => word.Value > 1) is { Value: > 1 } twice)
        {
            throw new FormatException($"{what} {twice.Key} would be in the cluster twice");
        }
    }
}
