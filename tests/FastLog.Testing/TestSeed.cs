using System.Globalization;

namespace FastLog.Testing;

/// <summary>
/// Where the random choices of tests come from. Every run makes the same choices, so that a test fails because of a
/// change and not by chance. FASTLOG_TEST_SEED or FASTLOG_FUZZ_SEED gives another seed: a number, or "new" to draw one.
/// </summary>
public static class TestSeed
{
    private const string Variable = "FASTLOG_TEST_SEED";
    private const string FuzzVariable = "FASTLOG_FUZZ_SEED";

    /// <summary>The seed of this run, for a test that names it when it fails.</summary>
    public static int Value { get; } =
        (Environment.GetEnvironmentVariable(Variable) ?? Environment.GetEnvironmentVariable(FuzzVariable)) switch
        {
            null or "" => 1,
            // Tests count on from it.
            "new" => Random.Shared.Next(int.MaxValue / 2),
            var given => int.Parse(given, CultureInfo.InvariantCulture),
        };

    /// <summary>A source of random numbers; the test's output names its seed.</summary>
    public static Random Begin(ITestOutputHelper output) => new(Take(output));

    /// <summary>The seed itself, for a test that counts on from it.</summary>
    public static int Take(ITestOutputHelper output)
    {
        output.WriteLine($"Seed {Value}; {Variable}={Value} makes the same choices again.");
        return Value;
    }
}
