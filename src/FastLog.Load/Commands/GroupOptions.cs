using System.CommandLine;

namespace FastLog.Load.Commands;

/// <summary>The options of loads by groups.</summary>
internal sealed class GroupOptions(Command command)
{
    private readonly Option<int> _connections = command.Positive(
        "--connections", "Number of connections that the groups' members share.", 64);

    private readonly Option<int> _groups = command.Positive("--groups", "Number of groups.", 1_000);

    private readonly Option<string> _prefix = command.Value(
        "--group-prefix", "Prefix of the group names; a number is appended.", "load");

    public int ConnectionsOf(ParseResult parsed) => parsed.GetValue(_connections);

    public int GroupsOf(ParseResult parsed) => parsed.GetValue(_groups);

    public string PrefixOf(ParseResult parsed) => parsed.GetValue(_prefix)!;
}
