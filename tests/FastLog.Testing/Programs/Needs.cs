using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace FastLog.Testing.Programs;

/// <summary>
/// Skips a test that this machine cannot run. Call it from the test, its constructor or its InitializeAsync: xunit
/// reports a failure if a fixture throws the skip while it starts, or if another exception wraps it.
/// </summary>
public static class Needs
{
    // tools/test-programs/install.sh lists what it could not install, including programs that are too old or lack
    // a library.
    private static readonly string[] Unusable =
        Environment.GetEnvironmentVariable("FASTLOG_TEST_MISSING")?.Split(' ') ?? [];

    /// <summary>A name is looked for on PATH. A path is not checked, so that a missing build of ours fails.</summary>
    public static void Program(string program)
    {
        var name = Path.GetFileName(program);
        var isFound = name != program || IsOnPath(name);
        That(isFound && !Unusable.Contains(name) && !Unusable.Contains(program), name switch
        {
            "node" or "npm" => "Node.js 26 is missing, or npm ci failed. Install Node.js or micromamba.",
            _ => $"{name} or a package that it needs is missing. Install it; tools/test.sh names Debian's packages.",
        });
    }

    public static bool IsOnPath(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, name)));

    /// <summary>Node.js, and no failed attempt to install the packages of a folder.</summary>
    public static void NodePackages(string folder)
    {
        Program("node");
        var name = new DirectoryInfo(folder).Name;
        That(!Unusable.Contains($"npm:{name}"), $"The packages of {name} are missing. Run npm ci in {folder}.");
    }

    public static void Library(string file, string package) =>
        That(NativeLibrary.TryLoad(file, out _), $"{file} is missing. Install it; Debian's package is {package}.");

    /// <summary>The reason says what is missing and how to get it.</summary>
    public static void That([DoesNotReturnIf(false)] bool isMet, string reason)
    {
        // The scripts that run chosen tests set this, because a test runner exits with 0 after a skip.
        Assert.True(isMet || Environment.GetEnvironmentVariable("FASTLOG_TEST_NO_SKIPS") != "1", reason);
        if (!isMet)
        {
            Assert.Skip(reason.ReplaceLineEndings(" "));
        }
    }
}
