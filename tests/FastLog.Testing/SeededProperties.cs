using FsCheck;
using FsCheck.Fluent;

namespace FastLog.Testing;

/// <summary>Checks properties of FsCheck under <see cref="TestSeed"/>.</summary>
public static class SeededProperties
{
    /// <summary>The step of FsCheck's generator; any odd number with mixed bits does.</summary>
    private const ulong Gamma = 0x9E3779B97F4A7C15;

    /// <summary>Tries a hundred cases, and throws with the one that fails.</summary>
    public static void CheckSeeded(this Property property) =>
        property.Check(Config.QuickThrowOnFailure.WithReplay((ulong)TestSeed.Value, Gamma));
}
