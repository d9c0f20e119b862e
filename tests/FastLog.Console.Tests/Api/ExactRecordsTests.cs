using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.WebConsole.Browsing;

namespace FastLog.WebConsole.Tests.Api;

/// <summary>Pages, searches and downloads have exactly the committed records of a range.</summary>
public sealed class ExactRecordsTests(RunningConsole console) : IClassFixture<RunningConsole>
{
    private readonly string _topic = Guid.NewGuid().ToString();

    private string Records => $"topics/{_topic}/records";

    [Theory]
    [InlineData("from=oldest&since=1020&until=1075", 20, 55)]
    [InlineData("from=newest&since=1020&until=1075", 20, 55)]
    [InlineData("from=oldest&search=v&since=1020&until=1075", 20, 55)]
    [InlineData("from=newest&search=v&since=1020&until=1075", 20, 55)]
    [InlineData("from=time&at=1970-01-01T00:00:01.090Z", 90, 10)]
    [InlineData("until=1003", 0, 3)]
    public async Task A_range_of_time_is_exact_when_timestamps_are_out_of_order(string query, int first, int count)
    {
        await WriteAsync(partitionsCount: 3, Enumerable.Range(0, 100).Select(number => number * 37 % 100));

        List<ShownRecord> paged = [];
        for (var cursor = ""; cursor is not null;)
        {
            var steps = await ReadAsync($"limit=7&{query}{cursor}");
            paged.AddRange(steps.SelectMany(step => step.Records));
            cursor = steps[^1].Next is { } next ? $"&cursor={next}" : null;
        }

        var expected = Enumerable.Range(first, count).Select(number => $"v{number:00}").ToList();
        Assert.Equal(expected, paged.Select(record => record.Value!.Text).Order());
        Assert.Equal(expected, (await DownloadAsync(query)).Order());
    }

    [Fact]
    public async Task A_search_can_stop_at_the_first_record_that_is_too_new()
    {
        await WriteAsync(partitionsCount: 1, [1, 90, 2]);

        Assert.Equal(["v01"], await DownloadAsync("until=1050&stopEarly=true"));
        Assert.Equal(["v01", "v02"], await DownloadAsync("until=1050"));
        var last = (await ReadAsync("from=oldest&until=1050&limit=2&cursor=0.1"))[^1];
        Assert.Equal((2, 2), (last.Scanned, last.Total));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Transactions_show_only_when_committed_and_an_open_one_says_what_it_holds_back()
    {
        await WriteAsync(partitionsCount: 1, [1]);
        await using var producer =
            new Producer(new() { BootstrapServers = console.BootstrapServers, TransactionalId = _topic });
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(_topic, RecordOf(2));
        await producer.AbortTransactionAsync();
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(_topic, RecordOf(3));

        Assert.Equal(["v01"], await DownloadAsync(""));
        Assert.Equal(["v01", "v02", "v03"], await DownloadAsync("committed=false"));
        Assert.Equal((200, "v03"), await console.SendAsync($"GET {Records}/0/3/value"));

        await console.SendAsync($"POST {Records}", "{'value':'behind'}");

        var held = $"{_topic}-0: the records from offset 3 on cannot be read until the open transaction there ends";
        var page = await ReadAsync("from=newest");
        Assert.Equal(["v01"], page.SelectMany(step => step.Records).Select(record => record.Value!.Text));
        Assert.Equal([held], page[^1].Missing);
        Assert.Equal(["v01", held], await DownloadAsync(""));
    }

    private static ProducerRecord RecordOf(int number, int partition = 0) => new()
    {
        Value = Encoding.UTF8.GetBytes($"v{number:00}"),
        Partition = partition,
        TimestampMs = 1000 + number,
    };

    private async Task WriteAsync(int partitionsCount, IEnumerable<int> numbers)
    {
        await console.SendAsync("POST topics", $"{{'name':'{_topic}','partitions':{partitionsCount}}}");
        await using var producer = new Producer(new() { BootstrapServers = console.BootstrapServers });
        await Task.WhenAll(
            numbers.Select(number => producer.ProduceAsync(_topic, RecordOf(number, number % partitionsCount))));
    }

    private async Task<List<ScanStep>> ReadAsync(string query) =>
    [
        .. (await LinesAsync($"{Records}?{query}"))
            .Select(line => JsonSerializer.Deserialize<ScanStep>(line, JsonSerializerOptions.Web)!),
    ];

    private async Task<IEnumerable<string?>> DownloadAsync(string query) =>
        (await LinesAsync($"{Records}/export?{query}")).Select(line => JsonNode.Parse(line)!)
        .Select(line => (string?)(line["error"] ?? line["value"]!["text"]));

    private async Task<string[]> LinesAsync(string path) =>
        (await console.Http.GetStringAsync(path)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
