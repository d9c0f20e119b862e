using Aspire.Hosting.ApplicationModel;

namespace FastLog.Aspire;

/// <summary>A broker in the app host's process. Its connection string is the value of <c>bootstrap.servers</c>.
/// </summary>
public sealed class FastLogResource : Resource, IResourceWithConnectionString, IResourceWithWaitSupport
{
    private readonly BootstrapServers _servers;

    internal FastLogResource(string name)
        : base(name) => _servers = new BootstrapServers(name);

    /// <inheritdoc/>
    public ReferenceExpression ConnectionStringExpression => ReferenceExpression.Create($"{_servers}");

    /// <summary>Takes the addresses once the broker runs, or why it does not.</summary>
    internal TaskCompletionSource<string> Started => _servers.Known;

    private sealed class BootstrapServers(string name) : IValueProvider, IManifestExpressionProvider
    {
        public TaskCompletionSource<string> Known { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string ValueExpression => $"{{{name}.connectionString}}";

        public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
            await Known.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }
}
