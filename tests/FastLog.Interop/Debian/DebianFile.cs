using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Debian;

/// <summary>Finds files of Debian's packages. A package with a service is unpacked and not installed.</summary>
internal static class DebianFile
{
    /// <summary>The path of <c>PACKAGE:FILE</c> in <c>artifacts/PACKAGE</c> or in the system.
    /// A part of the path may be <c>*</c>.</summary>
    /// <exception cref="MissingProgramException">It is in neither, which skips the test.</exception>
    public static string PathOf(string file)
    {
        var parts = file.Split(':', '/');
        IEnumerable<string> roots = [Path.Combine(TestRunPaths.Repository, "artifacts", parts[0]), "/"];
        return parts.Skip(1)
            .Aggregate(roots, (folders, part) => folders.Where(Directory.Exists)
                .SelectMany(folder => Directory.EnumerateFileSystemEntries(folder, part, new EnumerationOptions())))
            .FirstOrDefault() ?? throw new MissingProgramException(parts[0]);
    }
}
