using System.Text.Json.Nodes;

namespace FastLog.Server.Tests.Hosting;

public sealed class RuntimeSettingsTests
{
    // A native executable has no such file, but the same settings compiled in. The build beside the tests has them too.
    private static readonly JsonNode Settings = JsonNode.Parse(File.ReadAllText(
        Path.Combine(AppContext.BaseDirectory, "fastlog.runtimeconfig.json")))!["runtimeOptions"]!["configProperties"]!;

    // A blocking collection of a large heap stops a node for longer than the others wait for it.
    [Fact]
    public void Full_collections_run_beside_the_requests() => Assert.True((bool?)Settings["System.GC.Concurrent"]);

    // The page cache fills every container, and .NET takes much of it for memory that is in use.
    [Fact]
    public void A_full_container_does_not_make_them_block() =>
        Assert.Equal(99, (int?)Settings["System.GC.HighMemoryPercent"]);

    // So a library that needs either fails in the everyday tests, and not only in the native executable.
    [Theory]
    [InlineData("System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault")]
    [InlineData("System.Runtime.CompilerServices.RuntimeFeature.IsDynamicCodeSupported")]
    public void What_a_native_executable_lacks_is_off_in_every_build(string feature) =>
        Assert.False((bool?)Settings[feature]);
}
