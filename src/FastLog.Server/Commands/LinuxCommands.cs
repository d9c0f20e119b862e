using System.CommandLine;

namespace FastLog.Server.Commands;

/// <summary>The commands that need Linux's system calls. The others only talk to a cluster, and run anywhere.</summary>
internal static class LinuxCommands
{
    /// <summary>These, and all below them.</summary>
    public static readonly string[] Paths =
    [
        "fastlog server", "fastlog storage", "fastlog log", "fastlog doctor", "fastlog debug", "fastlog bench",
        "fastlog cluster demo", "fastlog cluster restore", "fastlog cluster add-controller", "fastlog table run",
    ];

    /// <summary>Why a command line cannot be carried out on another system; null if it can. Help always can.</summary>
    public static string? RefusalOf(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var path = CommandTree.PathOf(command);
        return parsed.Action == command.Action
            && Paths.Any(one => $"{path} ".StartsWith($"{one} ", StringComparison.Ordinal))
            ? $"'{path}' runs only on Linux: use a container or WSL, or the package FastLog.Embedded in tests"
            : null;
    }
}
