using System.CommandLine;
using FastLog.Operations;

namespace FastLog.Server.Commands;

/// <summary><c>--force</c> of the commands that would wreck an internal topic.</summary>
internal static class ForceOption
{
    private const string Name = "--force";

    /// <summary>The option.</summary>
    public static Option<bool> Create() => new(Name)
    {
        Description = "Allow deleting an internal topic or its records, or adding partitions to it. This loses the "
            + "coordinators' state in it.",
    };

    /// <summary>Refuses an internal topic, unless the command line has the option.</summary>
    public static void Protect(ParseResult parsed, string topic) =>
        InternalTopics.Protect(topic, parsed.GetValue<bool>(Name), Name);
}
