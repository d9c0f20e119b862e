using System.Text.Json.Nodes;

namespace FastLog.Server.Tests.Hosting;

public sealed class RuntimeSettingsTests
{
    // A blocking collection of a large heap stops a node for longer than the others wait for it.
    [Fact]
    public void Full_collections_run_beside_the_requests()
    {
        var config = JsonNode.Parse(File.ReadAllText($"{Checkout.Executable}.runtimeconfig.json"))!;

        Assert.True((bool?)config["runtimeOptions"]!["configProperties"]!["System.GC.Concurrent"]);
    }

    // The page cache fills every container, and .NET takes much of it for memory that is in use.
    [Fact]
    public void A_full_container_does_not_make_them_block()
    {
        var config = JsonNode.Parse(File.ReadAllText($"{Checkout.Executable}.runtimeconfig.json"))!;

        Assert.Equal(99, (int?)config["runtimeOptions"]!["configProperties"]!["System.GC.HighMemoryPercent"]);
    }
}
