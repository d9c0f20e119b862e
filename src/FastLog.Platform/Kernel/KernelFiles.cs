using System.Globalization;

namespace FastLog.Platform.Kernel;

/// <summary>Reads <c>/proc</c> and <c>/sys</c>. A file that is missing or forbidden counts as empty.</summary>
/// <param name="root">The directory that stands for <c>/</c>.</param>
public sealed class KernelFiles(string root)
{
    private const int LinksMax = 40;

    public static KernelFiles Real { get; } = new("");

    /// <summary>The number in a word; 0 for other words, such as "max".</summary>
    public static double Number(string? word) =>
        double.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number : 0;

    public bool Has(string path) => Path.Exists(root + path);

    // Many files are missing in every sample, and exceptions for them would show in the runtime's metrics.
    public string Text(string path) => Try(() => Has(path) ? File.ReadAllText(root + path) : "") ?? "";

    /// <summary>The words of each line.</summary>
    public IEnumerable<string[]> Rows(string path) => Text(path).Split('\n')
        .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
        .Where(row => row.Length > 0);

    public IEnumerable<string> Folders(string path) =>
        (Try(() => Directory.GetDirectories(root + path)) ?? []).Select(folder => Path.GetFileName(folder));

    /// <summary>An absolute path without symbolic links.</summary>
    public string Resolve(string path, int linksLeft = LinksMax) => path.Split('/').Aggregate("/", (parent, name) =>
    {
        var next = Path.Combine(parent, name);
        return linksLeft > 0 && Try(() => new FileInfo(root + next).LinkTarget) is { } target
            ? Resolve(Path.GetFullPath(target, parent), linksLeft - 1)
            : next;
    });

    private static T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
