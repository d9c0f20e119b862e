namespace FastLog.Server.Commands.Init;

/// <summary>What a run of <c>cluster init</c> does.</summary>
internal enum InitAction
{
    /// <summary>Writes a new cluster.</summary>
    Create,

    /// <summary>Writes further nodes.</summary>
    Add,

    /// <summary>Leaves nodes out of later runs.</summary>
    Forget,

    /// <summary>Writes new certificates for all nodes.</summary>
    Renew,

    /// <summary>Has the nodes trust a second CA.</summary>
    NewCa,

    /// <summary>Has the nodes trust only the newer CA.</summary>
    DropOldCa,
}

/// <summary>A file that the user has brought. It is no record, whose text could show a private key.</summary>
internal sealed class BroughtFile(string path, string text)
{
    public string Path => path;

    public string Text => text;
}

/// <summary>The command line of <c>cluster init</c>.</summary>
/// <param name="Action">What to do.</param>
/// <param name="Folder">The full path of the cluster's folder.</param>
internal sealed record InitRequest(InitAction Action, string Folder)
{
    /// <summary>The usual place of the Debian package's data.</summary>
    public const string DefaultLogDir = "/var/lib/fastlog/data";

    /// <summary>How long certificates last by default. Apple's systems refuse more than 825 days.</summary>
    public const int DefaultDays = 730;

    public IReadOnlyList<(string Host, string? Rack)> Hosts { get; init; } = [];

    /// <summary>How many of <see cref="Hosts"/> are controllers; null for the default.</summary>
    public int? Controllers { get; init; }

    public string Name { get; init; } = Path.GetFileName(Folder);

    public IReadOnlyList<string> LogDirs { get; init; } = [DefaultLogDir];

    public IReadOnlyDictionary<string, int> Ports { get; init; } = PlannedCluster.DefaultPorts;

    /// <summary>The users of applications, which have no permissions yet.</summary>
    public IReadOnlyList<string> Users { get; init; } = [];

    public int Days { get; init; } = DefaultDays;

    /// <summary>The user's CA; null to make one.</summary>
    public BroughtFile? Authority { get; init; }

    /// <summary>Finds the user's certificate and key for a host; null to issue them.</summary>
    public Func<string, BroughtFile>? FindCertificate { get; init; }
}
