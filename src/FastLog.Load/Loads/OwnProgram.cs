using System.Diagnostics;

namespace FastLog.Load.Loads;

/// <summary>This program: an executable of its own, or a library that <c>dotnet</c> runs.</summary>
internal static class OwnProgram
{
    /// <summary>Starts it again, with pipes for its input and output.</summary>
    public static ProcessStartInfo StartInfo()
    {
        var program = Environment.ProcessPath ?? throw new LoadFailedException("the path of this program is unknown");
        var start = new ProcessStartInfo(program) { RedirectStandardInput = true, RedirectStandardOutput = true };
        if (Path.GetFileNameWithoutExtension(program) == "dotnet")
        {
            start.ArgumentList.Add(Environment.GetCommandLineArgs()[0]);
        }

        return start;
    }
}
