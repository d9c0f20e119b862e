namespace FastLog.Testing;

/// <summary>
/// How often a test repeats itself. <c>tools/test.sh --long</c> asks for more seeds, rounds and kills, and also runs
/// the tests that are marked as explicit.
/// </summary>
public static class LongRun
{
    private static readonly bool IsOn = Environment.GetEnvironmentVariable("FASTLOG_TEST_LONG") == "1";

    public static int Choose(int usually, int whenLong) => IsOn ? whenLong : usually;
}
