using System.Security.Cryptography;
using FastLog.Cluster;
using FastLog.Records;
using static FastLog.Server.Commands.Init.AdminFiles;

namespace FastLog.Server.Commands.Init;

/// <summary>Turns a command line and what a folder remembers into new files. It touches no disk and no host.</summary>
internal sealed class InitPlan
{
    private const string PasswordCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
    private const int PasswordLength = 32;

    private readonly InitRequest _request;
    private readonly Func<string, string> _read;
    private readonly NodeCertificates _certificates;

    /// <summary>Plans a run.</summary>
    /// <param name="request">The command line.</param>
    /// <param name="known">What the folder remembers, which is changed; null for a new cluster.</param>
    /// <param name="prefix">The new subfolder for the files, with a slash at its end; empty for a new cluster.</param>
    /// <param name="read">Reads a file of the folder.</param>
    /// <param name="now">The time.</param>
    /// <exception cref="FormatException">The command line does not fit the cluster.</exception>
    /// <exception cref="InvalidDataException">A certificate cannot be used.</exception>
    public InitPlan(
        InitRequest request, PlannedCluster? known, string prefix, Func<string, string> read, DateTimeOffset now)
    {
        (_request, Prefix) = (request, prefix);
        _read = path => Files.GetValueOrDefault(path) ?? read(path);
        _certificates = new NodeCertificates(request, _read, now);
        Cluster = known ?? NewCluster();
        Action plan = request.Action switch
        {
            InitAction.Create => Create,
            InitAction.Add => Add,
            InitAction.Forget => Forget,
            InitAction.Renew => Renew,
            InitAction.NewCa => TrustNewAuthority,
            _ => DropOldAuthority,
        };
        plan();
    }

    /// <summary>What the folder is to remember.</summary>
    public PlannedCluster Cluster { get; }

    /// <summary>The subfolder of this run's files, with a slash at its end; empty for the first run.</summary>
    public string Prefix { get; }

    /// <summary>The new files, by their paths in the cluster's folder.</summary>
    public Dictionary<string, string> Files { get; } = [];

    /// <summary>The nodes that have a new folder.</summary>
    public List<PlannedNode> Nodes { get; } = [];

    private static string NewPassword() => RandomNumberGenerator.GetString(PasswordCharacters, PasswordLength);

    private static string NewId() => UuidText.Format(StorageFormatter.NewId());

    private PlannedCluster NewCluster() => new()
    {
        Format = PlannedCluster.CurrentFormat,
        Name = InitWords.Name(_request.Name, "a name for the cluster; choose one with --name"),
        ClusterId = NewId(),
        NodePassword = NewPassword(),
        LogDirs = [.. _request.LogDirs.Select(InitWords.LogDirectory)],
        Ports = _request.Ports,
        Nodes = [],
        LastNodeId = 0,
        Authority = NewAuthority(_request.Name),
    };

    private void Create()
    {
        var passwords = new[] { AdminUser, PrometheusUser }.ToDictionary(user => user, _ => NewPassword());
        foreach (var user in _request.Users.Distinct())
        {
            // A user with the name of the nodes' login would be a super user.
            if (user == NodeFiles.NodeUser || !passwords.TryAdd(InitWords.Name(user, "a user name"), NewPassword()))
            {
                throw new FormatException($"--user {user}: the cluster needs that name itself; choose another");
            }
        }

        Enrol(ControllerChoice.CountOf(_request.Hosts.Count, _request.Controllers));
        var voters = Nodes.Where(node => node.IsController)
            .Select(node => $"{node.Id}@{Cluster.AddressOf(node, "controller")}:{NewId()}");
        WriteNodes(
        [
            $"--initial-controllers {string.Join(',', voters)}",
            .. passwords.Select(user => NodeFiles.UserOption(user.Key, user.Value)),
        ]);

        Files["admin/ca.pem"] = Cluster.Trusted();
        var trustStore = Path.Combine(_request.Folder, "admin", "ca.pem");
        foreach (var (user, password) in passwords.Where(user => user.Key != PrometheusUser))
        {
            Files[$"admin/{user}.properties"] = ClientOf(Cluster, user, password, trustStore);
            Files[$"admin/{user}.password"] = $"{password}\n";
        }

        Files[$"admin/prometheus/{Cluster.Name}.yml"] = PrometheusJobOf(Cluster);
        Files[$"admin/prometheus/{Cluster.Name}-ca.pem"] = Cluster.Trusted();
        Files[$"admin/prometheus/{Cluster.Name}-password"] = $"{passwords[PrometheusUser]}\n";
    }

    private void Add()
    {
        Enrol(_request.Controllers ?? 0);
        WriteNodes(["--no-initial-controllers"]);
        Files[$"{Prefix}{Cluster.Name}.yml"] = PrometheusJobOf(Cluster);
    }

    private void Forget()
    {
        foreach (var (host, _) in _request.Hosts)
        {
            if (Cluster.Nodes.RemoveAll(node => node.Host == host) == 0)
            {
                throw new FormatException($"{host} is not a host of the cluster {Cluster.Name}");
            }
        }

        Files[$"{Prefix}{Cluster.Name}.yml"] = Cluster.Nodes.Exists(node => node.IsController)
            ? PrometheusJobOf(Cluster)
            : throw new FormatException("further nodes would find no controller: add a new one first");
    }

    private void Renew()
    {
        if (Cluster.NextAuthority is { } next)
        {
            (Cluster.FormerAuthority, Cluster.Authority, Cluster.NextAuthority) = (Cluster.Authority, next, null);
        }

        foreach (var (index, node) in Cluster.Nodes.ToList().Index())
        {
            Cluster.Nodes[index] = node with { KeyStore = PathOf(node, "node.pem") };
            Files[PathOf(node, "node.pem")] = _certificates.KeyStoreOf(Cluster, node);
        }

        WriteUpdates("ca.pem", "node.pem");
    }

    private void TrustNewAuthority()
    {
        if (Cluster.FormerAuthority is not null)
        {
            throw new FormatException("the last change of the CA is not finished: run --drop-old-ca first");
        }

        // A CA that was announced and has signed nothing yet is simply replaced, as after a wrong --ca.
        Cluster.NextAuthority = NewAuthority(Cluster.Name);
        Files[$"{Prefix}ca.pem"] = Cluster.Trusted();
        WriteUpdates("ca.pem");
    }

    private void DropOldAuthority()
    {
        if (Cluster.FormerAuthority is null)
        {
            throw new FormatException(Cluster.NextAuthority is null
                ? "the cluster has only one CA; begin to replace it with --new-ca"
                : "the nodes still have certificates of the old CA: run --renew first");
        }

        Cluster.FormerAuthority = null;
        Files[$"{Prefix}ca.pem"] = Cluster.Trusted();

        // A node that has missed the renewal gets its certificate now, and is not locked out.
        Cluster.Nodes.ForEach(node => Files[PathOf(node, "node.pem")] = _read(node.KeyStore));
        WriteUpdates("node.pem", "ca.pem");
    }

    private PlannedAuthority NewAuthority(string clusterName)
    {
        var (authority, key) = _certificates.NewAuthority(clusterName, $"{Prefix}ca-key.pem");
        if (key is not null)
        {
            Files[authority.KeyFile!] = key;
        }

        return authority;
    }

    private void Enrol(int controllersCount)
    {
        var controllers = ControllerChoice.Among(_request.Hosts, controllersCount);
        foreach (var (host, rack) in _request.Hosts)
        {
            var node = new PlannedNode(++Cluster.LastNodeId, host, rack, controllers.Contains(host), KeyStore: "");
            Nodes.Add(node with { KeyStore = PathOf(node, "node.pem") });
        }

        Cluster.Nodes.AddRange(Nodes);
        Cluster.Check();
    }

    private void WriteNodes(string[] controllerOptions)
    {
        foreach (var node in Nodes)
        {
            Files[PathOf(node, "server.properties")] =
                NodeFiles.PropertiesOf(Cluster, node, isAdded: _request.Action == InitAction.Add);
            Files[PathOf(node, "format.args")] =
                NodeFiles.FormatOptionsOf(Cluster, node.IsController ? controllerOptions : []);
            Files[PathOf(node, "node.pem")] = _certificates.KeyStoreOf(Cluster, node);
            Files[PathOf(node, "ca.pem")] = Cluster.Trusted();
            Files[PathOf(node, "install.sh")] = InstallScripts.ForNewNode(Cluster, node);
        }
    }

    private void WriteUpdates(params string[] files)
    {
        Nodes.AddRange(Cluster.Nodes);
        foreach (var node in Nodes)
        {
            Files[PathOf(node, "ca.pem")] = Cluster.Trusted();
            Files[PathOf(node, "install.sh")] = InstallScripts.ForCertificates(Cluster, node, files);
        }
    }

    private string PathOf(PlannedNode node, string file) => $"{Prefix}{node.Folder()}/{file}";
}
