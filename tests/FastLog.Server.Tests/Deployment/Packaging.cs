namespace FastLog.Server.Tests.Deployment;

/// <summary>The files under tools/packaging.</summary>
internal static class Packaging
{
    public static string PathOf(string file) => Checkout.PathOf($"tools/packaging/{file}");

    public static string Read(string file) => File.ReadAllText(PathOf(file));
}
