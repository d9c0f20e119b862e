using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments;

/// <summary>The same keyed records over HTTP and over Kafka's protocol. Each caller waits for one request at a time.
/// </summary>
internal static class RestProxy
{
    private const string Topic = "events";
    private const int PartitionsCount = 12;
    private const int RecordBytes = 500;
    private const int KeysCount = 1000;

    private static readonly string Value = $$"""{"id":12345,"text":"{{new string('x', RecordBytes - 22)}}"}""";

    public static Scenario Scenario { get; } =
        new("rest-proxy", "records of 500 bytes to one node, over HTTP and over Kafka's protocol", RunAsync)
        {
            Figures = [RecordsPerSecond, P50Ms, P99Ms, BrokerCpuMicrosecondsPerRecord, GeneratorCpus],
        };

    private static async Task RunAsync(Trial trial)
    {
        var url = $"http://127.0.0.1:{FreePort.Find(1)[0]}";
        await using var stand = new Stand(trial);
        await stand.StartAsync($"rest.proxy.listeners={url}");
        await stand.Admin.CreateTopicAsync(new(Topic, PartitionsCount), cancellationToken: trial.Cancellation);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(url) };
        await using var producer = new Producer(new() { BootstrapServers = stand.Addresses, LingerMs = 0 });
        using var devices = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync })
        {
            BaseAddress = new(url),
        };
        Case[] cases =
        [
            .. CasesOf("batches of 100", 100, callersCount: 32),
            .. CasesOf("single records", 1, callersCount: 128),
            new(
                "single records, HTTP from many addresses",
                _ => MeasureAsync(trial, stand, 128, 1, OverHttp(devices, 1))),
        ];
        foreach (var warming in cases)
        {
            await warming.RunAsync(0);
        }

        await trial.InTurnsAsync(cases);

        Case[] CasesOf(string name, int count, int callersCount) =>
        [
            new($"{name}, HTTP", _ => MeasureAsync(trial, stand, callersCount, count, OverHttp(http, count))),
            new($"{name}, Kafka", _ => MeasureAsync(trial, stand, callersCount, count, OverKafka(producer, count))),
        ];
    }

    // The proxy cannot put the records of different addresses into one batch, because ACLs may tell them apart.
    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext to, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Bind(IPEndPoint.Parse($"127.1.{Random.Shared.Next(250)}.{Random.Shared.Next(1, 250)}:0"));
        await socket.ConnectAsync(to.DnsEndPoint, cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static string[][] KeysOfRequests(int recordsCount) =>
        [.. Enumerable.Range(0, KeysCount).Select(number => $"\"device-{number}\"").Chunk(recordsCount)];

    private static Func<int, Task> OverHttp(HttpClient http, int recordsCount)
    {
        var type = new MediaTypeHeaderValue("application/vnd.kafka.json.v2+json");
        var bodies = Array.ConvertAll(KeysOfRequests(recordsCount), keys => Encoding.UTF8.GetBytes(
            $"{{\"records\":[{string.Join(',', keys.Select(key => $"{{\"key\":{key},\"value\":{Value}}}"))}]}}"));
        return async number =>
        {
            using var body = new ByteArrayContent(bodies[number % bodies.Length]) { Headers = { ContentType = type } };
            using var answer = await http.PostAsync($"topics/{Topic}", body);
            if (answer.StatusCode != HttpStatusCode.OK)
            {
                throw new BenchException($"the proxy answered: {await answer.Content.ReadAsStringAsync()}");
            }
        };
    }

    private static Func<int, Task> OverKafka(Producer producer, int recordsCount)
    {
        var value = Encoding.UTF8.GetBytes(Value);
        var requests = Array.ConvertAll(KeysOfRequests(recordsCount), keys => Array.ConvertAll(
            keys, key => new ProducerRecord { Key = Encoding.UTF8.GetBytes(key), Value = value }));
        return number =>
            Task.WhenAll(requests[number % requests.Length].Select(record => producer.ProduceAsync(Topic, record)));
    }

    private static async Task<Sample> MeasureAsync(
        Trial trial, Stand stand, int callersCount, int recordsCount, Func<int, Task> send)
    {
        var (latencies, clock) = (new LatencyHistogram(), Stopwatch.StartNew());
        var measurement = Measurement.Start(stand.Pids);
        await Task.WhenAll(Enumerable.Range(0, callersCount).Select(caller => Task.Run(() => CallAsync(caller))));
        var records = (double)latencies.Count * recordsCount;
        return Sample.Of(measurement.Stop(), records, records * RecordBytes).With(LatencySummary.Of(latencies));

        async Task CallAsync(int caller)
        {
            for (var number = caller; clock.Elapsed.TotalSeconds < trial.SecondsOf(8); number += callersCount + 1)
            {
                trial.Cancellation.ThrowIfCancellationRequested();
                var began = Stopwatch.GetTimestamp();
                await send(number);
                lock (latencies)
                {
                    latencies.Record((long)Stopwatch.GetElapsedTime(began).TotalNanoseconds);
                }
            }
        }
    }
}
