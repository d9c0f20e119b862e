namespace FastLog.TestRunner;

/// <summary>The command line of tools/test.sh, whose head explains it.</summary>
internal sealed record Options(
    IReadOnlyList<string> Words, bool IsQuick = false, string? ChangedSince = null, string? ExpectedSkipsPath = null)
{
    public static Options Parse(IEnumerable<string> arguments)
    {
        var parsed = arguments.Aggregate(new Options([]), (options, argument) => argument.Split('=', 2) switch
        {
            ["--quick"] => options with { IsQuick = true },
            ["--changed"] => options with { ChangedSince = "" },
            ["--changed", var commit] => options with { ChangedSince = commit },
            ["--expected-skips", var path] => File.Exists(path)
                ? options with { ExpectedSkipsPath = path }
                : throw new UsageException($"The list of expected skips, {path}, does not exist."),
            [[not '-', ..]] => options with { Words = [.. options.Words, argument] },
            _ => throw new UsageException($"'{argument}' is not an option; --help lists them."),
        });
        return parsed is { ChangedSince: not null, Words.Count: > 0 }
            ? throw new UsageException("--changed chooses the projects itself. Name a commit as --changed=COMMIT.")
            : parsed;
    }
}
