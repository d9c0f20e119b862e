namespace FastLog.Packages.Tests;

/// <summary>The packages take their libraries from whichever build came last, such as a benchmark's.</summary>
[Collection(nameof(PackageFeed))]
public sealed class ProcessorTests(PackageFeed feed)
{
    [Theory]
    [InlineData("FastLog.Schemas")]
    [InlineData("FastLog.Client.Analyzers")]
    public async Task A_build_for_one_runtime_compiles_a_library_for_all_processors(string name)
    {
        var target = await feed.NewProject($"processor-of-{name}").DotnetAsync(
            "msbuild",
            Path.Combine(PackageFeed.Checkout, "src", name, $"{name}.csproj"),
            "-p:RuntimeIdentifier=linux-x64",
            "-getProperty:PlatformTarget");

        Assert.Equal("AnyCPU", target.Trim());
    }
}
