using System.Text.Json;
using FastLog.Load.Reports;
using FastLog.Load.Results;

namespace FastLog.Load.Commands;

/// <summary>Reads and writes results and pages. Each failure is a <see cref="FormatException"/> with the path.
/// </summary>
internal static class ResultFiles
{
    public static IReadOnlyList<NamedRun> Read(IEnumerable<string> paths) =>
        NamedRun.OfAll([.. paths.Select(path => (path, Read(path)))]);

    public static void Write(string path, string text) => Writing(path, "", () => File.WriteAllText(path, text));

    /// <summary>Tries the outputs that have a path, and leaves them as they were. A failure names the option, because
    /// the path may be a default that the user never typed.</summary>
    public static void CheckWritable(IEnumerable<(string Option, string? Path)> outputs, IEnumerable<string> inputs)
    {
        var taken = inputs.Select(Path.GetFullPath).ToHashSet();
        foreach (var (option, path) in outputs)
        {
            if (path is null)
            {
                continue;
            }

            Writing(path, $"; name another file with {option}", () =>
            {
                if (!taken.Add(Path.GetFullPath(path)))
                {
                    throw new IOException("this command already uses that file for a result");
                }

                var options = Path.Exists(path) ? FileOptions.None : FileOptions.DeleteOnClose;
                File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, options).Dispose();
            });
        }
    }

    private static LoadResult Read(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            return ResultJson.ReadStrictly(file);
        }
        catch (JsonException e)
        {
            // The parser's message can quote the whole file, and a file named by mistake may hold passwords.
            var place = e.LineNumber is { } line ? $": see its line {line + 1}" : "";
            throw new FormatException($"{path} is not a result that --save or --json wrote{place}", e);
        }
        catch (Exception e) when (IsOfFile(e))
        {
            throw new FormatException($"cannot read {path}: {Cause(path, e)}", e);
        }
    }

    private static void Writing(string path, string advice, Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (IsOfFile(e))
        {
            throw new FormatException($"cannot write {path}: {Cause(path, e).TrimEnd('.')}{advice}", e);
        }
    }

    private static bool IsOfFile(Exception e) => e is IOException or UnauthorizedAccessException or ArgumentException;

    private static string Cause(string path, Exception e) => Directory.Exists(path) ? "it is a folder" : e.Message;
}
