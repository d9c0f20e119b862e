namespace FastLog.Interop.Harness;

/// <summary>
/// Has every node end when one of its threads calls a disk that it does not own. A cluster survives that, and a client
/// sees only a closed connection, so whoever disposes of a process looks at what it wrote.
/// </summary>
internal static class DiskThreads
{
    public const string Variable = "FASTLOG_CHECK_DISK_THREADS";

    private const string Fail = "fail";

    /// <summary>What nodes are given. With <c>report</c> they only print each wrong call.</summary>
    public static string Check { get; } = Environment.GetEnvironmentVariable(Variable) ?? Fail;

    /// <summary>Fails with the message and the stack of a process that the check has ended.</summary>
    public static void AssertNoneWrong(string output)
    {
        var at = output.IndexOf("Wrong thread: ", StringComparison.Ordinal);
        if (at >= 0 && Check == Fail)
        {
            Assert.Fail(output[at..]);
        }
    }
}
