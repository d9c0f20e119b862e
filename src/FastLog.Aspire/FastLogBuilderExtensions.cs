using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using FastLog.Embedded;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace FastLog.Aspire;

/// <summary>Adds FastLog to an app host.</summary>
public static class FastLogBuilderExtensions
{
    /// <summary>Adds a broker that runs in the app host's process, with data that ends with it. It is for local runs,
    /// and is not published.</summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource, and of its connection string.</param>
    /// <param name="options">Nodes, topics, users and properties. Without loggers of their own, the nodes log to the
    /// dashboard.</param>
    public static IResourceBuilder<FastLogResource> AddFastLog(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, EmbeddedBrokerOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var resource = new FastLogResource(name);

        // As a service, so that it ends with the app host, whether that is stopped or disposed.
        builder.Services.AddKeyedSingleton(resource, (_, _) => new BrokerRun(resource, options ?? new()));
        builder.Services.AddSingleton<IHostedService>(RunIn);
        return builder.AddResource(resource)
            .WithInitialState(new CustomResourceSnapshot
            {
                ResourceType = "FastLog",
                State = KnownResourceStates.NotStarted,
                Properties = [],
            })
            .ExcludeFromManifest()
            .OnInitializeResource((_, told, cancellationToken) =>
                RunIn(told.Services).InitializeAsync(told, cancellationToken));

        BrokerRun RunIn(IServiceProvider services) => services.GetRequiredKeyedService<BrokerRun>(resource);
    }
}
