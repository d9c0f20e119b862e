using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.LoadGen.Queues;

namespace FastLog.LoadGen.Targets;

/// <summary>Reads <c>NAME=HOST:PORT[,pid=N]...[,ca=FILE]</c>.</summary>
internal static partial class PeerOption
{
    /// <exception cref="FormatException">It is something else; the message says what is wanted.</exception>
    public static Target Parse(string text)
    {
        Match match = Form().Match(text);
        if (!match.Success
            || !ushort.TryParse(match.Groups["port"].ValueSpan, CultureInfo.InvariantCulture, out ushort port) || port == 0)
        {
            throw new FormatException($"'{text}' is no peer: give NAME=HOST:PORT or NAME=HOST:PORT,pid=N, with a pid "
                + "for each node of a cluster, and then ,ca=FILE for TLS");
        }

        string name = match.Groups["name"].Value;
        if (string.Equals(name, Target.OwnName, StringComparison.OrdinalIgnoreCase))
        {
            throw new FormatException($"a peer cannot be called {name}: that is the broker started here");
        }

        int[] pids = [.. match.Groups["pid"].Captures.Select(pid => ParsePid(pid.ValueSpan))];
        return new Target(name, $"{match.Groups["host"].Value}:{port}", pids, IsPeer: true)
        {
            CaFile = match.Groups["ca"] is { Success: true } ca ? Path.GetFullPath(ca.Value) : null,
        };
    }

    /// <exception cref="FormatException">One is no peer, or two have one name.</exception>
    public static IReadOnlyList<Target> ParseAll(IReadOnlyCollection<string> texts)
    {
        Target[] peers = [.. texts.Select(Parse)];
        return peers.DistinctBy(peer => peer.Name, StringComparer.OrdinalIgnoreCase).Count() == peers.Length
            ? peers
            : throw new FormatException("two peers have the same name");
    }

    /// <summary>The same for queues, whose names say what they are.</summary>
    /// <exception cref="FormatException">One is no peer, or of no known kind.</exception>
    public static IReadOnlyList<Target> ParseQueues(IReadOnlyCollection<string> texts) =>
    [
        .. ParseAll(texts).Select(peer => PeerQueues.Kinds.Contains(peer.Name)
            ? peer with { QueueKind = peer.Name }
            : throw new FormatException(
                $"'{peer.Name}' is no kind of queue: give one of {string.Join(", ", PeerQueues.Kinds)}")),
    ];

    private static int ParsePid(ReadOnlySpan<char> text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out int pid) && pid > 0
            ? pid
            : throw new FormatException($"'{text}' is no process id");

    [GeneratedRegex(@"^(?<name>[A-Za-z0-9][A-Za-z0-9._-]{0,30})=(?<host>[^\s,=]+):(?<port>[0-9]{1,5})"
        + "(,pid=(?<pid>[0-9]+))*(,ca=(?<ca>[^,]+))?$")]
    private static partial Regex Form();
}
