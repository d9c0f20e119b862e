namespace FastLog.Testing.Programs;

/// <summary>A test needs a program that the run could not install. <see cref="SkippingFramework"/> skips it.</summary>
public sealed class MissingProgramException(string program) : Exception($"{program} is not installed")
{
    // Only tools/test.sh excuses a program. One that is missing for another reason fails its tests.
    private static readonly string[] Missing =
        Environment.GetEnvironmentVariable("FASTLOG_TEST_MISSING")?.Split(' ') ?? [];

    public static void ThrowIfMissing(string program)
    {
        if (Missing.Contains(Path.GetFileName(program)))
        {
            throw new MissingProgramException(program);
        }
    }
}
