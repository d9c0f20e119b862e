namespace FastLog.Architecture.Tests;

internal static class Findings
{
    /// <summary>Unlike <c>Assert.Empty</c>, it prints every finding in full.</summary>
    public static void AssertNone(IEnumerable<string> findings)
    {
        var text = string.Join('\n', findings.Distinct().Order(StringComparer.Ordinal));
        Assert.True(text.Length == 0, text);
    }
}
