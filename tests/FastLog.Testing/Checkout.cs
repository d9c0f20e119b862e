namespace FastLog.Testing;

/// <summary>The working tree that the tests were built in.</summary>
public static class Checkout
{
    /// <summary>The executable that <c>tools/test.sh</c> has published, or else the one beside the tests.</summary>
    public static string Executable =>
        Environment.GetEnvironmentVariable("FASTLOG_SERVER") ?? Path.Combine(AppContext.BaseDirectory, "fastlog");

    /// <summary>The full path of a file or folder, from its path below the top.</summary>
    public static string PathOf(string path)
    {
        var top = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(top, "FastLog.sln")))
        {
            top = Path.GetDirectoryName(top) ?? throw new FileNotFoundException("FastLog.sln is in no folder above.");
        }

        return Path.Combine(top, path);
    }
}
