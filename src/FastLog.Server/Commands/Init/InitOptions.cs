using System.CommandLine;
using System.Globalization;
using FastLog.Security.Properties;
using FastLog.Server.Commands.Output;
using static FastLog.Server.Commands.Init.InitAction;

namespace FastLog.Server.Commands.Init;

/// <summary>The arguments and options of <c>fastlog cluster init</c>.</summary>
internal sealed class InitOptions
{
    private readonly Argument<string> _folder = new("folder")
    {
        Description = "The cluster's folder: a new one, or for later runs the same one again.",
        HelpName = "DIR",
    };

    private readonly Argument<string[]> _hosts = new("hosts")
    {
        Description = "The name or address by which clients and nodes reach each host, and its rack if it has one.",
        HelpName = "HOST[=RACK]",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly (InitAction Action, Option<bool> Option)[] _actions =
    [
        (Add, new("--add") { Description = "Write further nodes for the hosts." }),
        (Forget, new("--forget") { Description = "Leave hosts that have left the cluster out of later runs." }),
        (Renew, new("--renew") { Description = "Write new certificates for all nodes; after --new-ca, of that CA." }),
        (NewCa, new("--new-ca") { Description = "Begin to replace the CA: trust a new one too. Then use --renew." }),
        (DropOldCa, new("--drop-old-ca") { Description = "Finish replacing the CA: trust only the new one." }),
    ];

    private readonly Option<int?> _controllers = new("--controllers")
    {
        Description = "How many of the hosts are also controllers. Default: 3, or 5 from five hosts on; with --add, 0.",
        HelpName = "N",
    };

    private readonly Option<string[]> _users = new("--user")
    {
        Description = "Also create this user, with a random password and no permissions; may be repeated.",
        HelpName = "NAME",
    };

    private readonly Option<string[]> _ports = new("--port")
    {
        Description = "Another port for a listener; may be repeated. Default: "
            + $"{string.Join(", ", PlannedCluster.DefaultPorts.Select(port => $"{port.Key}={port.Value}"))}.",
        HelpName = "LISTENER=PORT",
    };

    private readonly Option<bool> _restProxy = new("--rest-proxy")
    {
        Description = $"Also take records over HTTPS, on port {NodeFiles.RestPort} or that of --port rest=PORT.",
    };

    private readonly Option<int?> _days = new("--days")
    {
        Description = $"How long the nodes' certificates are valid. Default: {InitRequest.DefaultDays}.",
        HelpName = "N",
    };

    private readonly Option<string?> _name =
        Text("--name", "NAME", "The name of the profile and the Prometheus job. Default: the folder's.");

    private readonly Option<string?> _logDirs = Text(
        "--log-dirs", "DIR,...", $"The log directories of each node. Default: {InitRequest.DefaultLogDir}.");

    private readonly Option<string?> _ca =
        Text("--ca", "FILE", "Trust your own CA instead of making one: its certificates as PEM, without its key.");

    private readonly Option<string?> _certificates = Text(
        "--certificates",
        "DIR",
        "Use your own certificates. For each host, HOST.pem or HOST.crt has the certificate and then any intermediate "
        + "ones. The key is in the same file or in HOST.key.");

    private (Option Option, InitAction[] Actions)[] Uses =>
    [
        (_controllers, [Create, Add]), (_users, [Create]), (_name, [Create]), (_logDirs, [Create]), (_ports, [Create]),
        (_restProxy, [Create]), (_days, [Create, Add, Renew]), (_ca, [Create, NewCa]),
        (_certificates, [Create, Add, Renew]),
    ];

    /// <summary>Gives a command the arguments and options.</summary>
    public void AddTo(Command command)
    {
        command.Add(_folder);
        command.Add(_hosts);
        Array.ForEach(Uses, use => command.Add(use.Option));
        Array.ForEach(_actions, action => command.Add(action.Option));
    }

    /// <summary>The option of a later run without its dashes, such as <c>add</c>.</summary>
    public string WordOf(InitAction action) => _actions.Single(one => one.Action == action).Option.Name[2..];

    /// <summary>Reads a command line, and the CA that it names.</summary>
    /// <exception cref="FormatException">It makes no sense.</exception>
    public InitRequest Read(ParseResult parsed)
    {
        var action = ActionOf(parsed);
        var request = new InitRequest(action, FolderOf(parsed.GetRequiredValue(_folder)));
        var (ca, certificates) = (parsed.GetValue(_ca), parsed.GetValue(_certificates));
        if (action == Create && ca is null != certificates is null)
        {
            throw new FormatException("--ca and --certificates go together: give both, or neither to get a new CA");
        }

        if (certificates is not null && parsed.GetValue(_days) is not null)
        {
            throw new FormatException("--days does not apply to the certificates that --certificates brings");
        }

        return request with
        {
            Hosts = HostsOf(parsed.GetValue(_hosts)!, action),
            Controllers = Within(parsed, _controllers, action == Create ? 1 : 0, 9),
            Days = Within(parsed, _days, 1, NodeCertificates.AuthorityDays) ?? request.Days,
            Name = parsed.GetValue(_name) ?? request.Name,
            LogDirs = parsed.GetValue(_logDirs)?.Split(',') ?? request.LogDirs,
            Ports = PortsOf(parsed.GetValue(_ports)!, parsed.GetValue(_restProxy)),
            Users = parsed.GetValue(_users)!,
            Authority = ca is null ? null : new BroughtFile(ca, ReadText(ca)),
            FindCertificate = certificates is null ? null : host => FindCertificate(certificates, host),
        };
    }

    private static Option<string?> Text(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };

    private static string FolderOf(string text) =>
        text.Length > 0 && Path.GetFullPath(text) is var full && !full.Any(char.IsControl)
        && !text.Contains('=', StringComparison.Ordinal)
            ? Path.TrimEndingDirectorySeparator(full)
            : throw new FormatException(
                $"'{ShownText.Of(text)}' is not a folder (expected the cluster's folder before the hosts, as in: "
                + "fastlog cluster init prod host1=a host2=b host3=c)");

    private static List<(string Host, string? Rack)> HostsOf(string[] words, InitAction action)
    {
        if (action is Create or Add or Forget == (words.Length == 0))
        {
            throw new FormatException(words.Length == 0
                ? "give the hosts after the folder, as in: host1=a host2=b host3=c"
                : "certificates change on all nodes, so give no hosts");
        }

        return
        [
            .. words.Select(word => word.Split('=', 2))
                .Select(parts => (InitWords.Host(parts[0]), parts.ElementAtOrDefault(1))),
        ];
    }

    private static int? Within(ParseResult parsed, Option<int?> option, int min, int max) =>
        parsed.GetValue(option) is { } number && (number < min || number > max)
            ? throw new FormatException($"{option.Name} must be between {min} and {max}")
            : parsed.GetValue(option);

    private static Dictionary<string, int> PortsOf(string[] words, bool hasRestProxy)
    {
        var ports = PlannedCluster.DefaultPorts.ToDictionary();
        if (hasRestProxy)
        {
            ports[NodeFiles.RestListener] = NodeFiles.RestPort;
        }

        foreach (var (name, text) in words.Select(word => KeyValueText.Parse(word, "--port")))
        {
            // The service has no right to the ports below 1024.
            ports[name] = ports.ContainsKey(name)
                && ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port >= 1024
                    ? port
                    : throw new FormatException(
                        $"--port {ShownText.Of($"{name}={text}")}: expected one of {string.Join(", ", ports.Keys)}, "
                        + "and a port from 1024 to 65535");
        }

        return ports;
    }

    private static BroughtFile FindCertificate(string folder, string host)
    {
        var stem = Path.Combine(folder, host);
        var file = Array.Find([$"{stem}.pem", $"{stem}.crt"], File.Exists)
            ?? throw new IOException($"the certificate of {host} is missing: expected {stem}.pem or {stem}.crt");
        return File.Exists($"{stem}.key")
            ? new BroughtFile($"{file} with {stem}.key", $"{ReadText(file)}\n{ReadText($"{stem}.key")}")
            : new BroughtFile(file, ReadText(file));
    }

    private static string ReadText(string path) => PropertiesFile.Read(path, text => text);

    private InitAction ActionOf(ParseResult parsed)
    {
        var chosen = _actions.Where(action => parsed.GetValue(action.Option)).ToList();
        if (chosen.Count > 1)
        {
            throw new FormatException($"{chosen[0].Option.Name} and {chosen[1].Option.Name} need a run each");
        }

        // Without a choice this is Create, which takes all options.
        var (action, option) = chosen.FirstOrDefault();
        return Uses.FirstOrDefault(use => parsed.GetResult(use.Option) is { Implicit: false }
            && !use.Actions.Contains(action)).Option is { } stray
            ? throw new FormatException($"{stray.Name} does not apply to {option.Name}")
            : action;
    }
}
