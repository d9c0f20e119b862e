using System.Net.Http.Json;
using FastLog.Client;

namespace FastLog.Server.Tests.Advice;

/// <summary>Requests that show whether a coordinator or the schema registry works.</summary>
internal static class CoordinatorRequests
{
    private static readonly TopicAndPartition Partition = new("t", 0);

    public static async Task<string> RegisterAsync(this OperatedCluster cluster, int number)
    {
        using var http = new HttpClient { BaseAddress = cluster[1].SchemaRegistryUrl };
        var schema = $$"""{"type":"fixed","name":"F","size":{{number}}}""";
        using var answer = await http.PostAsJsonAsync($"subjects/s{number}/versions", new { schema });
        return await answer.Content.ReadAsStringAsync();
    }

    /// <summary>Has a coordinator write for the n-th time, and sees that it goes on from the time before.</summary>
    public static async Task UseAsync(this OperatedCluster cluster, string topic, int number)
    {
        await using var admin = new AdminClient(cluster.Options);
        switch (topic)
        {
            case "__consumer_offsets":
                var committed = (await admin.ListGroupOffsetsAsync(["g"]))["g"];
                Assert.Equal(number - 1, committed.Values.Sum(one => one.Offset));
                await admin.AlterGroupOffsetsAsync(
                    "g", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [Partition] = new(number) });
                break;
            case "__transaction_state":
                var options = new ProducerOptions { BootstrapServers = cluster.Servers, TransactionalId = "x" };
                await using (var producer = new Producer(options))
                {
                    await producer.InitTransactionsAsync();
                }

                Assert.Equal(number - 1, (await admin.DescribeTransactionAsync("x")).ProducerEpoch);
                break;
            case "__share_group_state":
                await admin.AlterShareGroupOffsetsAsync(
                    "s", new Dictionary<TopicAndPartition, long> { [Partition] = number });
                Assert.Equal(number, (await admin.ListShareGroupOffsetsAsync("s"))[Partition].StartOffset);
                break;
            default:
                Assert.Contains($"\"id\":{number}", await RegisterAsync(cluster, number));
                break;
        }
    }
}
