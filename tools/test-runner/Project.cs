using System.Xml.Linq;

namespace FastLog.TestRunner;

/// <summary>A project of the solution. All paths are relative to the top of the checkout.</summary>
/// <param name="File">Its project file.</param>
/// <param name="Inputs">The folders of the projects that it references and of the files that it links.</param>
/// <param name="HasTests">False for the product and for the libraries that tests share.</param>
internal sealed record Project(string File, IReadOnlyList<string> Inputs, bool HasTests)
{
    public string Name => Path.GetFileNameWithoutExtension(File);

    public string Folder => Path.GetDirectoryName(File) + "/";

    /// <summary>What the command line calls it: Storage for FastLog.Storage and for its tests.</summary>
    public string Room => Name.Replace("FastLog.", "").Replace(".Tests", "");

    public static List<Project> ReadSolution() =>
    [
        .. System.IO.File.ReadAllText("FastLog.sln").Split('"')
            .Where(word => word.EndsWith(".csproj", StringComparison.Ordinal))
            .Select(path => Read(path.Replace('\\', '/'))),
    ];

    public bool Holds(string path) => path.StartsWith(Folder, StringComparison.Ordinal);

    /// <summary>Whether one of its C# files contains the text.</summary>
    public bool Mentions(string text) => Directory.EnumerateFiles(Folder, "*.cs", SearchOption.AllDirectories)
        .Any(path => System.IO.File.ReadAllText(path).Contains(text, StringComparison.Ordinal));

    private static Project Read(string file)
    {
        var xml = XDocument.Load(file);
        var inputs = xml.Descendants().Attributes("Include")
            .Select(include => include.Value.Replace('\\', '/'))
            .Where(path => path.StartsWith("../", StringComparison.Ordinal))
            .Select(path => Path.Combine(Path.GetDirectoryName(file)!, Path.GetDirectoryName(path)!))
            .Select(folder => Path.GetRelativePath(".", folder) + "/");
        var hasTests = file.StartsWith("tests/", StringComparison.Ordinal)
            && !xml.Descendants("IsTestProject").Any(property => property.Value == "false");
        return new Project(file, [.. inputs], hasTests);
    }
}
