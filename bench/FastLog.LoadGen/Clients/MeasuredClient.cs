using FastLog.Client;

namespace FastLog.LoadGen.Clients;

/// <summary>A client library at work, with the settings and the records that all libraries get.</summary>
internal abstract class MeasuredClient : IAsyncDisposable
{
    public const string Own = "FastLog.Client";
    public const string Other = "Confluent.Kafka";

    /// <summary>Records that are under way at most. They fit into the buffer of either library.</summary>
    public const int WindowRecords = 20_000;

    protected const int PartitionsCount = 3;
    protected const int LingerMs = 5;
    protected const int BatchBytes = 128 * 1024;

    protected static readonly string[] Keys = [.. Enumerable.Range(0, 1000).Select(number => $"key-{number:D12}")];
    protected static readonly byte[][] KeyBytes = [.. Keys.Select(System.Text.Encoding.UTF8.GetBytes)];
    protected static readonly string Value = new('v', 100);
    protected static readonly byte[] ValueBytes = System.Text.Encoding.UTF8.GetBytes(Value);

    private readonly string _name = $"clients-{Guid.NewGuid():N}";
    private AdminClient? _admin;

    /// <summary>What each run moves: whole windows.</summary>
    protected int RecordsCount { get; private set; }

    protected string ReadTopic => $"{_name}-read";

    private string WrittenTopic => $"{_name}-written";

    /// <summary>Makes two topics, and fills the one that is read.</summary>
    public static async Task<MeasuredClient> StartAsync(string library, string servers, int windowsCount)
    {
        MeasuredClient client = library == Own ? new OwnClient(servers) : new ConfluentClient(servers);
        client.RecordsCount = windowsCount * WindowRecords;
        client._admin = new AdminClient(new ClientOptions { BootstrapServers = servers });
        await client._admin.CreateTopicAsync(new NewTopic(client.ReadTopic, PartitionsCount, 1));
        await client._admin.CreateTopicAsync(new NewTopic(client.WrittenTopic, PartitionsCount, 1));
        await client.ProduceBytesAsync(client.ReadTopic);
        return client;
    }

    /// <summary>Does the work once, and says what it cost this process, native threads included.</summary>
    public async Task<ClientCost> RunAsync(ClientWork work)
    {
        var (cpu, allocated) = (Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(precise: true));
        await (work switch
        {
            ClientWork.ProduceBytes => ProduceBytesAsync(WrittenTopic),
            ClientWork.ConsumeBytes => ConsumeBytesAsync(),
            ClientWork.ProduceText => ProduceTextAsync(WrittenTopic),
            _ => ConsumeTextAsync(),
        });
        return new ClientCost(
            RecordsCount / (Environment.CpuUsage.TotalTime - cpu).TotalSeconds,
            (GC.GetTotalAllocatedBytes(precise: true) - allocated) / (double)RecordsCount);
    }

    public virtual async ValueTask DisposeAsync()
    {
        await _admin!.PurgeTopicAsync(ReadTopic);
        await _admin.PurgeTopicAsync(WrittenTopic);
        await _admin.DisposeAsync();
    }

    protected static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidOperationException(otherwise);
        }
    }

    /// <summary>The cheapest way that still learns of every record's fate.</summary>
    protected abstract Task ProduceBytesAsync(string topic);

    /// <summary>The cheapest way to see every value.</summary>
    protected abstract Task ConsumeBytesAsync();

    /// <summary>Strings, and a task for each record.</summary>
    protected abstract Task ProduceTextAsync(string topic);

    /// <summary>Strings, and an object for each record.</summary>
    protected abstract Task ConsumeTextAsync();
}

/// <summary>What is measured.</summary>
public enum ClientWork
{
    ProduceBytes,
    ConsumeBytes,
    ProduceText,
    ConsumeText,
}

internal readonly record struct ClientCost(double RecordsPerCpuSecond, double AllocatedBytesPerRecord);
