using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace FastLog.Client.Hosting;

/// <summary>Healthy while a broker lets the client in and every partition of the given topics has a leader.</summary>
internal sealed class ClusterHealthCheck(ClientOptions options, string[] topics) : IHealthCheck, IAsyncDisposable
{
    private readonly ClusterClient _cluster = new(options);

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            var errors = await _cluster.RefreshAsync(topics, false, cancellationToken).ConfigureAwait(false);
            var metadata = _cluster.Metadata;
            var trouble = errors.Select(error => KafkaException.For(error.Value, $"topic {error.Key}").Message)
                .Concat(
                    from topic in metadata.Topics
                    from partition in topic.Partitions
                    where partition.LeaderId < 0
                    select $"{topic.Name}-{partition.Index} has no leader")
                .FirstOrDefault();
            return trouble is null
                ? HealthCheckResult.Healthy($"brokers: {metadata.Brokers.Count}")
                : new HealthCheckResult(context.Registration.FailureStatus, trouble);
        }
        catch (KafkaException e)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, e.Message, e);
        }
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
