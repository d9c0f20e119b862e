using System.Diagnostics.CodeAnalysis;
using FastLog.Client.Serialization;
using FastLog.Client.Telemetry;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Hosting;

/// <summary>Adds producers, consumers and a health check to a host. Each takes a section with Kafka's properties (see
/// <see cref="KafkaConfiguration"/>), and one that cannot be used stops the host's start.</summary>
public static class ClientServices
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Adds one <see cref="IProducer{TKey, TValue}"/> for the whole host, which sends what is left when the
    /// host is disposed.</summary>
    public static IServiceCollection AddFastLogProducer<TKey, TValue>(
        this IServiceCollection services,
        IConfiguration section,
        ISerializer<TKey> keys,
        ISerializer<TValue> values,
        Func<ProducerOptions, ProducerOptions>? configure = null) => services
        .AddSingleton<IProducer<TKey, TValue>>(provider =>
            new Producer<TKey, TValue>(Complete(section.ToProducerOptions(), provider, configure), keys, values))
        .AddSingleton<IHostedService>(provider =>
            new MadeAtStart(provider.GetRequiredService<IProducer<TKey, TValue>>));

    /// <summary>Adds a member of a group that hands the records of topics to a handler, at least once each. Every call
    /// adds one more member.</summary>
    public static IServiceCollection AddFastLogConsumer<
        TKey, TValue, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services,
        IConfiguration section,
        IEnumerable<string> topics,
        IDeserializer<TKey> keys,
        IDeserializer<TValue> values,
        Func<ConsumerOptions, ConsumerOptions>? configure = null)
        where THandler : class, IRecordHandler<TKey, TValue>
    {
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        string[] subscribed = [.. topics];
        ArgumentOutOfRangeException.ThrowIfZero(subscribed.Length, nameof(topics));
        services.TryAddScoped<THandler>();
        return services.AddSingleton<IHostedService>(provider => new HostedConsumer<TKey, TValue, THandler>(
            new(RequireCommits(Complete(section.ToConsumerOptions(), provider, configure))),
            subscribed,
            new(keys, values),
            provider));
    }

    /// <summary>Adds a check that is healthy while a broker lets the client in within 5 s, and every partition of the
    /// given topics has a leader.</summary>
    public static IHealthChecksBuilder AddFastLog(
        this IHealthChecksBuilder checks,
        IConfiguration section,
        IEnumerable<string>? topics = null,
        string name = "kafka",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null) =>
        checks.AddFastLog(section, topics, name, failureStatus, tags, configure: null);

    /// <summary>The same, with a function that changes the options, as for a callback that supplies tokens.</summary>
    public static IHealthChecksBuilder AddFastLog(
        this IHealthChecksBuilder checks,
        IConfiguration section,
        IEnumerable<string>? topics,
        Func<ClientOptions, ClientOptions> configure) =>
        checks.AddFastLog(section, topics, "kafka", null, null, configure);

    /// <summary>The same, with all choices.</summary>
    public static IHealthChecksBuilder AddFastLog(
        this IHealthChecksBuilder checks,
        IConfiguration section,
        IEnumerable<string>? topics,
        string name,
        HealthStatus? failureStatus,
        IEnumerable<string>? tags,
        Func<ClientOptions, ClientOptions>? configure)
    {
        ArgumentNullException.ThrowIfNull(checks);
        string[] needed = [.. topics ?? []];
        checks.Services
            .AddKeyedSingleton(
                name,
                (provider, _) =>
                    new ClusterHealthCheck(Complete(section.ToClientOptions(), provider, configure), needed))
            .AddSingleton<IHostedService>(provider => new MadeAtStart(() => CheckOf(provider)));
        return checks.Add(new HealthCheckRegistration(name, CheckOf, failureStatus, tags, HealthTimeout));

        IHealthCheck CheckOf(IServiceProvider provider) => provider.GetRequiredKeyedService<ClusterHealthCheck>(name);
    }

    private static T Complete<T>(T options, IServiceProvider provider, Func<T, T>? configure)
        where T : ClientOptions
    {
        options = options with
        {
            Logger = provider.GetService<ILoggerFactory>()?.CreateLogger(ClientTelemetry.Name) ?? options.Logger,
        };
        return configure?.Invoke(options) ?? options;
    }

    private static ConsumerOptions RequireCommits(ConsumerOptions options) => options switch
    {
        { GroupId: null } => throw new FormatException("group.id: a hosted consumer needs one"),
        { HandlerConcurrency: < 1 } => throw new FormatException("handler.concurrency: it must be at least 1"),
        { EnableAutoCommit: false } or { Delivery: not DeliverySemantics.AtLeastOnce } => throw new FormatException(
            "enable.auto.commit: a hosted consumer itself commits what its handler has finished (remove the setting)"),
        _ => options,
    };

    /// <summary>Makes a service when the host starts, so that a mistake in its settings does not wait for its first
    /// use.</summary>
    private sealed class MadeAtStart(Func<object> make) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.FromResult(make());

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
