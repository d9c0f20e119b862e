using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using FastLog.Operations.Presence;

namespace FastLog.Operations.Restarts;

/// <summary>
/// The operator's shell command, with <c>{host}</c> and <c>{id}</c> in it. Hosts come from the cluster, and no quoting
/// survives both the local shell and the one behind ssh. So a host is put in only if no shell and no program could
/// take it for anything but a name.
/// </summary>
/// <param name="text">The command as it was typed.</param>
public sealed partial class RestartTemplate(string text)
{
    private const string ThisMachine = "localhost";

    public bool UsesHost => Uses("{host}");

    /// <summary>The command for a node; null if it needs a host that cannot be used.</summary>
    public string? For(NodeState node) => UsesHost && FaultOf(node) is not null
        ? null
        : Placeholder().Replace(
            text, found => found.Value == "{id}" ? node.Id.ToString(CultureInfo.InvariantCulture) : HostOf(node));

    /// <summary>Why the command could reach other nodes than it is meant for.</summary>
    /// <param name="chosen">The nodes to restart.</param>
    /// <param name="all">All nodes of the cluster.</param>
    internal IEnumerable<string> Refusals(IReadOnlyList<NodeState> chosen, IReadOnlyList<NodeState> all)
    {
        if (!UsesHost)
        {
            return Uses("{id}") || chosen.Count <= 1
                ? []
                : ["The command is the same for every node. Put {host} or {id} into it."];
        }

        var machines = all.Where(node => FaultOf(node) is null).GroupBy(MachineOf).ToList();
        var used = machines.Where(machine => machine.Intersect(chosen).Any()).ToList();
        return
        [
            .. chosen.Where(node => FaultOf(node) is not null).Select(node =>
                $"Node {node.Id} {FaultOf(node)}. "
                + "Correct its advertised.listeners, or use only {id} in the command."),
            .. used.Where(machine => machine.Count() > 1 && !Uses("{id}")).Select(machine =>
                $"The host {HostOf(machine.First())} has {NameOf(machine)}, and the command cannot tell them apart. "
                + "Put {id} into it."),
            .. used.Where(machine => machine.Key == ThisMachine && machines.Count > 1).Select(machine =>
                $"The address of {NameOf(machine)} is {HostOf(machine.First())}, which does not say on which machine "
                + "to run the command. Correct advertised.listeners, or use only {id} in the command."),
        ];
    }

    private static string NameOf(IEnumerable<NodeState> nodes) => LostQuorum.NameOf([.. nodes.Select(node => node.Id)]);

    private static string HostOf(NodeState node) => node.Address?.Host ?? "";

    private static string? FaultOf(NodeState node) => HostOf(node) switch
    {
        "" => "advertises no host",
        var host when !HostName().IsMatch(host) && !(Ipv6().IsMatch(host) && IPAddress.TryParse(host, out _)) =>
            $"advertises \"{host}\", which is not a plain host name or address",
        var host when IPAddress.TryParse(host, out var address)
            && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)) =>
            $"advertises {host}, which names no machine",
        _ => null,
    };

    // Spellings of one machine that can be told without asking DNS.
    private static string MachineOf(NodeState node)
    {
        var host = HostOf(node).TrimEnd('.').ToLowerInvariant();
        return !IPAddress.TryParse(host, out var address) ? (host.Split('.').Contains(ThisMachine) ? ThisMachine : host)
            : IPAddress.IsLoopback(address) ? ThisMachine
            : address.ToString();
    }

    // ${host} is the shell's own variable. With a host in place of its braces it would name another variable.
    [GeneratedRegex(@"(?<!\$)\{(?:host|id)\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\A[A-Za-z0-9_][A-Za-z0-9_.-]*\z")]
    private static partial Regex HostName();

    [GeneratedRegex(@"\A[0-9A-Fa-f:.]+\z")]
    private static partial Regex Ipv6();

    private bool Uses(string placeholder) => Placeholder().Matches(text).Any(found => found.Value == placeholder);
}
