using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Debian;

/// <summary>Finds files of Debian's packages. A package with a service is unpacked and not installed.</summary>
internal static class DebianFile
{
    /// <summary>The path of <c>PACKAGE:FILE</c> in <c>artifacts/PACKAGE</c> or in the system.
    /// A part of the path may be <c>*</c>. If it is in neither, the test is skipped.</summary>
    public static string PathOf(string file)
    {
        var parts = file.Split(':', '/');
        IEnumerable<string> roots = [Path.Combine(TestRunPaths.Repository, "artifacts", parts[0]), "/"];
        var path = parts.Skip(1)
            .Aggregate(roots, (folders, part) => folders.Where(Directory.Exists)
                .SelectMany(folder => Directory.EnumerateFileSystemEntries(folder, part, new EnumerationOptions())))
            .FirstOrDefault();
        Needs.That(path is not null, $"{parts[0]} is missing. tools/test.sh gets it on Debian, with root or sudo.");
        return path;
    }
}
