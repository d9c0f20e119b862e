using System.Diagnostics;

namespace FastLog.TestRunner;

internal static class Git
{
    /// <summary>The files that differ from where this branch left a commit, including those not yet added.</summary>
    /// <param name="commit">Empty for the first that exists of the upstream branch, main and the last commit.</param>
    public static string[] ChangedSince(string commit)
    {
        string[] candidates = commit == "" ? ["@{upstream}", "main", "HEAD"] : [commit];
        var fork = candidates.Select(name => Ask("merge-base", "HEAD", name)).FirstOrDefault(id => id is not null)
            ?? throw new UsageException($"Git finds no commit that this checkout shares with {candidates[^1]}.");
        return
        [
            .. List("diff", "-z", "--name-only", "--no-renames", fork.Trim()),
            .. List("ls-files", "-z", "--others", "--exclude-standard"),
        ];
    }

    private static string[] List(params string[] arguments) =>
        Ask(arguments)?.Split('\0', StringSplitOptions.RemoveEmptyEntries)
        ?? throw new UsageException($"git {string.Join(' ', arguments)} failed.");

    private static string? Ask(params string[] arguments)
    {
        using var git = Process.Start(
            new ProcessStartInfo("git", arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        git.BeginErrorReadLine();
        var output = git.StandardOutput.ReadToEnd();
        git.WaitForExit();
        return git.ExitCode == 0 ? output : null;
    }
}
