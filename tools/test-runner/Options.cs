namespace FastLog.TestRunner;

/// <summary>The command line of tools/test.sh, whose head explains it.</summary>
internal sealed record Options(
    IReadOnlyList<string> Words, bool IsQuick = false, string? ChangedSince = null, string? ExpectedSkipsPath = null)
{
    public bool IsLong { get; init; }

    /// <summary>The long tests run where something has changed since this commit.</summary>
    public string? LongSince { get; init; }

    /// <summary>The names of the jobs that another run takes.</summary>
    public IReadOnlyList<string> ExceptedJobs { get; init; } = [];

    public static Options Parse(IEnumerable<string> arguments)
    {
        var parsed = arguments.Aggregate(new Options([]), (options, argument) => argument.Split('=', 2) switch
        {
            ["--quick"] => options with { IsQuick = true },
            ["--long"] => options with { IsLong = true },
            ["--long", [_, ..] commit] => options with { LongSince = commit },
            ["--except", var names] => options with { ExceptedJobs = [.. options.ExceptedJobs, .. names.Split(',')] },
            ["--changed"] => options with { ChangedSince = "" },
            ["--changed", var commit] => options with { ChangedSince = commit },
            ["--expected-skips", var path] => File.Exists(path)
                ? options with { ExpectedSkipsPath = path }
                : throw new UsageException($"The list of expected skips, {path}, does not exist."),
            [[not '-', ..]] => options with { Words = [.. options.Words, argument] },
            _ => throw new UsageException($"'{argument}' is not an option; --help lists them."),
        });
        return parsed switch
        {
            { ChangedSince: not null, Words.Count: > 0 } =>
                throw new UsageException("--changed chooses the projects itself. Name a commit as --changed=COMMIT."),
            { IsQuick: true } and ({ IsLong: true } or { LongSince: not null }) =>
                throw new UsageException("Choose either --quick or --long."),
            _ => parsed,
        };
    }
}
