namespace FastLog.Proxy.Api;

/// <summary>The routes of Confluent's REST Proxy and of Redpanda's that need no state on one node.</summary>
internal sealed class Routes(BatchRoute batches, StreamRoute streams, ReadRoutes reads, ListRoutes lists)
{
    public Task AnswerAsync(Call call, string[] path)
    {
        // Confluent's own servers have version 3 under /kafka.
        path = path is ["kafka", "v3", ..] ? path[1..] : path;
        if (path is ["consumers", ..])
        {
            throw new ProxyException(
                ProxyError.NotImplemented,
                "FastLog has no consumer instances, because they tie a caller to one node. Read with "
                + "GET /topics/NAME/partitions/N/records?offset=0, or use a Kafka client for a group.");
        }

        var method = call.Http.Request.Method;
        var route = Find(method == "HEAD" ? "GET" : method, path)
            ?? throw ((Find("GET", path) ?? Find("POST", path)) is null
                ? new ProxyException(ProxyError.NoSuchRoute, "HTTP 404 Not Found")
                : new ProxyException(ProxyError.MethodNotAllowed, "HTTP 405 Method Not Allowed"));
        return route(call);
    }

    private Func<Call, Task>? Find(string method, string[] path) => (method, path) switch
    {
        ("POST", ["topics", var topic]) => call => batches.WriteAsync(call, topic, partition: null),
        ("POST", ["topics", var topic, "partitions", var partition]) =>
            call => batches.WriteAsync(call, topic, partition),
        ("POST", ["v3", "clusters", _, "topics", var topic, "records"]) => call => streams.WriteAsync(call, topic),

        ("GET", ["topics", var topic, "partitions", var partition, "records"]) =>
            call => reads.ReadAsync(call, topic, partition),
        ("GET", ["topics", var topic, "partitions", var partition, "offsets"]) =>
            call => reads.ShowOffsetsAsync(call, topic, partition),

        ("GET", []) => call => Call.AnswerAsync(call.Http.Response, Call.OfVersion2, "{}"u8.ToArray()),
        ("GET", ["brokers"]) => lists.ListBrokersAsync,
        ("GET", ["topics"]) => lists.ListTopicsAsync,
        ("GET", ["topics", var topic]) => call => lists.ShowTopicAsync(call, topic),
        ("GET", ["topics", var topic, "partitions", .. { Length: <= 1 } partition]) =>
            call => lists.ShowPartitionsAsync(call, topic, partition.FirstOrDefault()),
        ("GET", ["v3", "clusters"]) => lists.ListClustersAsync,
        _ => null,
    };
}
