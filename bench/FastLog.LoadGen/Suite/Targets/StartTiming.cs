using System.Diagnostics;
using System.Net.Sockets;
using FastLog.Client;

namespace FastLog.LoadGen.Suite.Targets;

/// <summary>How long a broker takes from the start of its process, on an empty directory, to its first acknowledged
/// record: connecting, creating the topic and its metadata included.</summary>
internal sealed class StartTiming(string program, string dataFolder, string outputPrefix)
{
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(60);

    /// <exception cref="SuiteException">It does not start.</exception>
    /// <exception cref="KafkaException">It does not take the record.</exception>
    public async Task<double> MeasureAsync(CancellationToken cancellationToken)
    {
        using var fresh = new FreshFolder(dataFolder);
        await using var broker = new ServerNodes(program, 1, fresh.Below("log"), outputPrefix, cancellationToken);
        var clock = Stopwatch.StartNew();
        var ready = broker.StartAsync();
        await ConnectAsync(broker.Endpoint, clock, cancellationToken);
        await ProduceOneAsync(broker.Addresses, "first", cancellationToken);
        var seconds = clock.Elapsed.TotalSeconds;
        await ready;
        await broker.StopAsync();
        return seconds;
    }

    /// <summary>Creates a topic and waits for one record's acknowledgement.</summary>
    private static async Task ProduceOneAsync(string address, string topic, CancellationToken cancellationToken)
    {
        await using AdminClient admin = new(new ClientOptions { BootstrapServers = address, RetryBackoffMs = 1 });
        await admin.CreateTopicAsync(
            new NewTopic(topic, 1, 1) { Configs = new Dictionary<string, string> { ["flush.messages"] = "1" } },
            cancellationToken: cancellationToken);
        await using Producer producer = new(new ProducerOptions { BootstrapServers = address, LingerMs = 0, RetryBackoffMs = 1 });
        await producer.ProduceAsync(topic, new ProducerRecord { Value = new byte[100] }, cancellationToken);
    }

    private static async Task ConnectAsync(BrokerEndpoint broker, Stopwatch clock, CancellationToken cancellationToken)
    {
        while (true)
        {
            using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await socket.ConnectAsync(broker.Host, broker.Port, cancellationToken);
                return;
            }
            catch (SocketException) when (clock.Elapsed < TimeMax)
            {
                await Task.Delay(ConnectPause, cancellationToken);
            }
            catch (SocketException e)
            {
                throw new SuiteException($"the broker did not listen within {TimeMax.TotalSeconds} s", e);
            }
        }
    }
}
