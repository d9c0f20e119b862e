namespace FastLog.Configs.Tests;

/// <summary>The manual of the working tree that the tests run in.</summary>
internal static class Manual
{
    public static string PathOf(string page)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "FastLog.sln")))
        {
            root = root.Parent!;
        }

        return Path.Combine(root.FullName, "docs", page);
    }
}
