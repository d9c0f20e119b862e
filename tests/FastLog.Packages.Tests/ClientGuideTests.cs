using System.Text.RegularExpressions;
using FastLog.Embedded;
using Xunit.Sdk;

namespace FastLog.Packages.Tests;

/// <summary>The code of docs/client.md and docs/queues.md, built outside the checkout from packages.</summary>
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
            project, "Shipping Order { Article = teapot, Quantity = 2 } to ada", "send purchases", "process purchases");

        var spans = output.Split("Activity.TraceId:");
        var send = Assert.Single(spans, span => span.Contains("send purchases"));
        var process = Assert.Single(spans, span => span.Contains("process purchases"));
        Assert.Equal(Id(send, "^"), Id(process, "^"));
        Assert.Equal(Id(send, @"Activity\.SpanId:"), Id(process, @"Activity\.ParentSpanId:"));

        // A new group that may not choose where to start fails, and the worker with it.
        project.Environment["Kafka__Consumer__group_id"] = "failing";
        project.Environment["Kafka__auto_offset_reset"] = "none";
        var failure = await Assert.ThrowsAsync<TrueException>(() => project.DotnetAsync(project.AssemblyPath));
        Assert.Matches("(?s)exit code 134\n.*there is no offset reset", failure.Message);
    }

    [Fact]
    public async Task The_queue_worker_gets_a_failed_job_again()
    {
        var project = feed.NewProject("Queue");
        project.Set("OutputType", "Exe");
        project.AddPackages("FastLog.Client");
        project.Write("Program.cs", new GuidePage("docs/queues.md").Code("new ShareConsumer"));
        await project.BuildAsync();
        await using var broker = await EmbeddedBroker.StartAsync();
        project.Environment["FASTLOG_BOOTSTRAP_SERVER"] = broker.BootstrapServers;
        string[] expected =
        [
            "a.png, attempt 1: resized", "b.png, attempt 1: failed", "b.png, attempt 2: resized",
            "c.png, attempt 1: resized",
        ];

        var output = await OutputUntilAsync(project, expected);

        Assert.Equal(expected, output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order());
    }

    [Fact]
    public async Task The_compiler_refuses_a_null_that_would_become_empty_memory()
    {
        string[] refused =
        [
            "Value = n > 0 ? null : memory", "Key = n > 0 ? memory : array", "Value = n > 0 ? array.AsMemory() : null",
            "Value = n switch { 0 => null, _ => memory }",
        ];
        string[] clear =
        [
            "Value = null", "Value = array", "Value = ReadOnlyMemory<byte>.Empty", "Value = n > 0 ? null : old.Key",
            "Value = n > 0 ? (RecordBytes?)null : memory", "Key = n > 0 ? memory : (RecordBytes?)array",
            "Value = n > 0 ? new byte[1] : memory",
        ];
        var project = feed.NewProject("Empty");
        project.AddPackages("FastLog.Client.Hosting");
        project.Write("Lines.cs", "using FastLog.Client; " + string.Join('\n', refused.Concat(clear).Select((line, i) =>
            $"class C{i} {{ object Of(ProducerRecord old, int n, ReadOnlyMemory<byte> memory, byte[]? array) "
            + $"=> old with {{ {line} }}; }}")));

        var failure = await Assert.ThrowsAsync<TrueException>(project.BuildAsync);

        var lines = Regex.Matches(failure.Message, @"\((\d+),\d+\): error FASTLOG002").Select(m => m.Groups[1].Value);
        Assert.Equal(["1", "2", "3", "4"], lines.Distinct().Order());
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
