using System.CommandLine;
using FastLog.Operations;
using FastLog.Operations.Restarts;
using FastLog.Server.Commands.Profiles;
using FastLog.Server.Commands.Topics;

namespace FastLog.Server.Commands.Restart;

/// <summary>The options of <c>cluster restart</c>: reading them, and writing them again for a resumed run.</summary>
internal sealed class RestartOptions
{
    private const int WaitSecondsMax = 7 * 24 * 3600;

    private readonly Option<string> _command = new("--command")
    {
        Description = "The shell command that restarts one node, with {host} and {id} for its host and node.id. "
            + "Example: 'ssh {host} sudo systemctl restart fastlog'.",
        HelpName = "COMMAND",
        Required = true,
    };

    private readonly Option<int[]> _nodes = new("--node")
    {
        Description = "Restart only this node; may be repeated.",
        HelpName = "ID",
    };

    private readonly Option<int[]> _ignored = new("--ignore-node")
    {
        Description = "Neither restart this node nor wait for it, such as one that stays down; may be repeated.",
        HelpName = "ID",
    };

    private readonly Option<string?> _startedBefore = new("--started-before")
    {
        Description = $"Leave out the brokers that have started since this time, to resume a run: {TimeText.Forms}.",
        HelpName = "TIME",
    };

    private readonly Option<bool> _acceptOutage = new("--accept-outage")
    {
        Description = "Also restart nodes that can never be safe to stop, such as one with a topic's only replica.",
    };

    private readonly Option<int> _wait = new("--wait")
    {
        Description = "Wait at most this long for each step: for a node to be safe to stop, for its command, and for "
            + "its return.",
        HelpName = "SECONDS",
        DefaultValueFactory = _ => 600,
    };

    public Option<bool> DryRun { get; } = new("--dry-run") { Description = "Show the plan, and restart nothing." };

    public Option<bool> Yes { get; } = Confirmation.Yes("Do not ask. Without a terminal, this is required.");

    public IEnumerable<Option> All => [_command, _nodes, _ignored, _startedBefore, _acceptOutage, _wait, DryRun, Yes];

    /// <exception cref="FormatException">An option makes no sense.</exception>
    public RestartRequest Read(ParseResult parsed) => new(new(
        parsed.GetRequiredValue(_command) is var text && !string.IsNullOrWhiteSpace(text)
            ? text
            : throw new FormatException($"{_command.Name} is empty")))
    {
        NodeIds = parsed.GetValue(_nodes)!,
        IgnoredIds = parsed.GetValue(_ignored)!,
        StartedBeforeMs = parsed.GetValue(_startedBefore) is { } time
            ? TimeText.Parse(time, _startedBefore.Name, DateTimeOffset.UtcNow, TimeZoneInfo.Local)
            : null,
        AcceptsOutage = parsed.GetValue(_acceptOutage),
        Wait = parsed.GetValue(_wait) is >= 1 and <= WaitSecondsMax and var seconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new FormatException($"{_wait.Name} must be from 1 to {WaitSecondsMax}"),
    };

    /// <summary>The command line that goes on after a halt; null if no node is left. It has no time, because a node
    /// that was started by hand or after a crash has still not had the command.</summary>
    /// <param name="parsed">The command line of the run.</param>
    /// <param name="pendingIds">The nodes that it has not restarted.</param>
    public string? ResumeLine(ParseResult parsed, IReadOnlyList<int> pendingIds) =>
        pendingIds.Count == 0 ? null : ShellLine.Of(WordsOf(parsed, pendingIds));

    /// <summary>The command line that goes on with a run of which nobody knows how far it has come.</summary>
    public string CutOffLine(ParseResult parsed, RestartPlan plan)
    {
        var beforeMs = Math.Min(plan.Request.StartedBeforeMs ?? long.MaxValue, plan.Cluster.TimeMs + 1);
        return ShellLine.Of([.. WordsOf(parsed, plan.Request.NodeIds), _startedBefore.Name, TimeText.Show(beforeMs)]);
    }

    private static IEnumerable<string> Repeat(Option option, IEnumerable<int> ids) =>
        ids.Order().SelectMany(id => (string[])[option.Name, $"{id}"]);

    private string[] WordsOf(ParseResult parsed, IEnumerable<int> nodeIds)
    {
        string[] withValues =
        [
            _command.Name, _wait.Name, ProfileOption.Name, ClientCommand.BootstrapServerName,
            ClientCommand.CommandConfigName,
        ];
        return
        [
            "fastlog", "cluster", "restart",
            .. withValues.SelectMany(name => parsed.Given(name) is { } value ? [name, value] : (string[])[]),
            .. new[] { _acceptOutage, Yes }.Where(flag => parsed.GetValue(flag)).Select(flag => flag.Name),
            .. Repeat(_ignored, parsed.GetValue(_ignored)!),
            .. Repeat(_nodes, nodeIds),
        ];
    }
}
