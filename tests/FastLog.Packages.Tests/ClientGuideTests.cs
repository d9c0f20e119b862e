using System.Text.RegularExpressions;
using FastLog.Embedded;

namespace FastLog.Packages.Tests;

/// <summary>The code of docs/client.md, built outside the checkout from packages.</summary>
[Collection(nameof(PackageFeed))]
public sealed class ClientGuideTests(PackageFeed feed)
{
    private const string Page = "docs/client.md";

    [Fact]
    public async Task The_worker_service_handles_a_typed_record_in_the_trace_of_its_producer()
    {
        var guide = new GuidePage(Page);
        var text = await File.ReadAllTextAsync(Path.Combine(PackageFeed.Checkout, Page));
        var project = feed.NewProject("Worker", sdk: "Microsoft.NET.Sdk.Worker");
        project.AddPackages(guide.Packages);
        project.Write("Program.cs", guide.Code("class OrderHandler"));
        var settings = Regex.Match(text, "```json\n(.*?)```", RegexOptions.Singleline).Groups[1].Value;
        project.Write("appsettings.json", settings);

        // The page's other example has to compile too.
        project.Write("WithoutHost.cs", $$"""
            using FastLog.Client;
            using FastLog.Client.Serialization;
            static class WithoutHost { static async Task RunAsync() { {{guide.Code("consumer.ConsumeAsync")}} } }
            """);
        await project.BuildAsync();
        await using var broker = await EmbeddedBroker.StartAsync();
        project.Environment["Kafka__bootstrap_servers"] = broker.BootstrapServers;

        var output = await OutputUntilAsync(
            project, "Shipping Order { Article = teapot, Quantity = 2 } to ada", "send orders", "process orders");

        var spans = output.Split("Activity.TraceId:");
        var send = Assert.Single(spans, span => span.Contains("send orders"));
        var process = Assert.Single(spans, span => span.Contains("process orders"));
        Assert.Equal(Id(send, "^"), Id(process, "^"));
        Assert.Equal(Id(send, @"Activity\.SpanId:"), Id(process, @"Activity\.ParentSpanId:"));
    }

    private static string Id(string span, string label) =>
        Assert.Single(Regex.Matches(span, label + " +([0-9a-f]{16,32})")).Groups[1].Value;

    private static async Task<string> OutputUntilAsync(OutsideProject project, params string[] awaited)
    {
        using var worker = project.Start(project.AssemblyPath);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        using var end = limit.Token.Register(worker.Kill);
        try
        {
            var output = "";
            while (!awaited.All(output.Contains))
            {
                var line = await worker.StandardOutput.ReadLineAsync()
                    ?? throw new InvalidOperationException(output + await worker.StandardError.ReadToEndAsync());
                output += line + "\n";
            }

            return output;
        }
        finally
        {
            worker.Kill();
        }
    }
}
