using System.Diagnostics;
using FastLog.Load.Loads;
using FastLog.Load.Results;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Drivers;

/// <summary>Runs loads by FastLog's own generator: this program, in a process of its own.</summary>
internal static class OwnDriver
{
    public static async Task<Sample> RunAsync(LoadOrder order, Workbench bench)
    {
        var result = await RunAsync(OwnCommandLine.Of(order), bench.Cancellation);
        bench.KeepOutput(order, "json", ResultJson.Write(result, isIndented: false));
        return Sample.Of(result);
    }

    /// <summary>Runs the generator with any arguments, among them <c>--json</c>.</summary>
    public static async Task<LoadResult> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellation)
    {
        var self = OwnProgram.StartInfo();
        var start = new ProcessStartInfo(self.FileName, [.. self.ArgumentList, .. arguments, "--quiet"]);
        if (arguments is ["replay", ..])
        {
            // It spends its time in the kernel. Compiling its hot methods again would take more CPU than it saves.
            start.Environment["DOTNET_TC_CallCounting"] = "0";
        }

        var child = await ChildProcess.RunAsync(start, isErrorShown: !Console.IsErrorRedirected, cancellation);
        return ResultJson.ReadResult(child.Require("the generator"));
    }
}
