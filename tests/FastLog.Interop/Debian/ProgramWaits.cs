using System.Diagnostics;
using System.Runtime.CompilerServices;
using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Debian;

/// <summary>Waits for what a program is to do.</summary>
internal static class ProgramWaits
{
    /// <summary>Fails with the program's last lines if it ends before, or if the condition never comes.</summary>
    public static async Task UntilAsync(
        this RunningProgram program, Func<Task<bool>> isSo, [CallerArgumentExpression(nameof(isSo))] string what = "")
    {
        var (begin, reason) = (Stopwatch.GetTimestamp(), "");
        while (program.IsRunning && Stopwatch.GetElapsedTime(begin) < ServerCluster.WaitTimeMax)
        {
            try
            {
                if (await isSo())
                {
                    return;
                }
            }
            catch (Exception e) when (e is KafkaException or HttpRequestException)
            {
                reason = e.Message;
            }

            await Task.Delay(100);
        }

        Assert.Fail($"Did not happen: {what}. {reason}\n{string.Join('\n', program.Output.Lines.TakeLast(40))}");
    }
}
