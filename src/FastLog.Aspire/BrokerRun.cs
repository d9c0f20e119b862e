using Aspire.Hosting.ApplicationModel;
using FastLog.Embedded;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Aspire;

/// <summary>Runs the broker of a resource, and tells the app host how it does.</summary>
internal sealed class BrokerRun(FastLogResource resource, EmbeddedBrokerOptions options)
    : IHostedLifecycleService, IAsyncDisposable
{
    private Task<EmbeddedBroker>? _starting;

    public async Task InitializeAsync(InitializeResourceEvent told, CancellationToken cancellationToken)
    {
        if (options.Loggers is NullLoggerFactory)
        {
            options.Loggers = new ResourceLog(told.Logger);
        }

        try
        {
            // Waits for what the resource is to wait for.
            await told.Eventing.PublishAsync(new BeforeResourceStartedEvent(resource, told.Services), cancellationToken)
                .ConfigureAwait(false);
            await ShowAsync(KnownResourceStates.Starting).ConfigureAwait(false);
            _starting = EmbeddedBroker.StartAsync(options, cancellationToken);
            resource.Started.SetResult((await _starting.ConfigureAwait(false)).BootstrapServers);
        }
#pragma warning disable CA1031 // One resource that fails is shown as such, and does not end the app host.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            told.Logger.LogError("FastLog did not start: {Reason}", failure.Message);
            resource.Started.SetException(failure);
            await ShowAsync(KnownResourceStates.FailedToStart).ConfigureAwait(false);
            return;
        }

        await told.Eventing.PublishAsync(new ConnectionStringAvailableEvent(resource, told.Services), cancellationToken)
            .ConfigureAwait(false);
        await ShowAsync(KnownResourceStates.Running).ConfigureAwait(false);

        Task ShowAsync(string state) => told.Notifications.PublishUpdateAsync(
            resource, shown => shown with { State = state, StartTimeStamp = shown.StartTimeStamp ?? DateTime.UtcNow });
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // The programs that use the broker have stopped by now.
    public Task StoppedAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await (_starting ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_starting is { IsCompletedSuccessfully: true })
        {
            await _starting.Result.DisposeAsync().ConfigureAwait(false);
        }
    }
}
