using System.Text.Json.Serialization;
using FastLog.Security.Authentication.Tokens;
using FastLog.WebConsole.Collecting;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Api;

/// <summary>The JSON API: an ASP.NET Core application that gets its requests from the Kestrel that runs already.
/// </summary>
internal sealed class ApiHost : IAsyncDisposable
{
    private readonly Relay _relay = new();
    private readonly WebApplication _application;
    private readonly SignOnApi? _signOn;
    private readonly KeySetSource? _ownKeys;

    private ApiHost(ConsoleNode node, MetricsCollector collector, TrafficHistory history, ILogger logger)
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        var sessions = new SessionTable(new BrokerAccess(node), TimeProvider.System, logger);
        builder.Services
            .AddSingleton<IServer>(_relay).AddSingleton<IHostLifetime>(_relay)
            .AddSingleton(node).AddSingleton(collector).AddSingleton(history)
            .AddSingleton(sessions).AddSingleton<IHostedService>(sessions)
            .AddRoutingCore()
            .Configure<RouteHandlerOptions>(options => options.ThrowOnBadRequest = true)
            .ConfigureHttpJsonOptions(options =>
            {
                ApiJson.UseIn(options.SerializerOptions);
                options.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
                options.SerializerOptions.RespectNullableAnnotations = true;
                options.SerializerOptions.RespectRequiredConstructorParameters = true;
                StrictChanges.Apply(options.SerializerOptions);
            })
            .AddOpenApi(options => options.AddDocumentTransformer((document, _, _) =>
            {
                document.Info.Title = "FastLog console";
                document.Info.Description =
                    $"Every change needs the header {RequestRules.TokenHeader} with the token of GET /api/v1/session.";
                return Task.CompletedTask;
            }));
        _application = builder.Build();
        _application.Use(new ApiGate(node, sessions, logger).ServeAsync);
        _application.Use(StrictChanges.CheckAsync);
        _application.Use(QueryParameters.CheckAsync);
        _application.Use(ControllerGate.CheckAsync);
        _application.MapOpenApi("/api").AllowAnonymous();
        if (node.Config.SignOn is { } signOn)
        {
            _ownKeys = node.SigningKeys is null ? new(signOn.Mechanism.Keys!, logger, TimeProvider.System) : null;
            _signOn = new SignOnApi(signOn, node.SigningKeys ?? (() => _ownKeys!), sessions, logger);
            _signOn.Map(_application);
        }

        var api = _application.MapGroup("/api/v1").WithMetadata(
            new ProducesResponseTypeMetadata(StatusCodes.Status400BadRequest, typeof(ApiError), ["application/json"]));
        SessionApi.Map(api);
        ClusterApi.Map(api);
        OverviewApi.Map(api);
        BrokerApi.Map(api);
        CapacityApi.Map(api);
        UsageApi.Map(api);
        TroubleApi.Map(api);
        ApplyApi.Map(api);
        ZoneApi.Map(api);
        ConfigApi.Map(api);
        TopicApi.Map(api);
        DeletedTopicApi.Map(api);
        RecordApi.Map(api);
        ResendApi.Map(api);
        MoveApi.Map(api);
        BalanceApi.Map(api);
        MirrorApi.Map(api);
        TableApi.Map(api);
        GroupApi.Map(api);
        BacklogApi.Map(api);
        QueueApi.Map(api);
        SchemaApi.Map(api);
        SecurityApi.Map(api);
        ChangeApi.Map(api);
    }

    public static async Task<ApiHost> StartAsync(
        ConsoleNode node, MetricsCollector collector, TrafficHistory history, ILogger logger)
    {
        try
        {
            var host = new ApiHost(node, collector, history, logger);
            await host._application.StartAsync();
            return host;
        }
        catch (Exception e)
        {
            logger.LogError(e, "The console's API could not start");
            throw;
        }
    }

    public Task ServeAsync(IFeatureCollection context) => _relay.Serve!(context);

    public async ValueTask DisposeAsync()
    {
        await _application.StopAsync();
        await _application.DisposeAsync();
        _signOn?.Dispose();
        _relay.Dispose();
        if (_ownKeys is not null)
        {
            await _ownKeys.DisposeAsync();
        }
    }

    // Stands in for the server, and for the usual lifetime, which would take SIGTERM away from the broker.
    private sealed class Relay : IServer, IHostLifetime
    {
        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Func<IFeatureCollection, Task>? Serve { get; private set; }

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull
        {
            Serve = async features =>
            {
                var context = application.CreateContext(features);
                features.GetRequiredFeature<IHttpResponseFeature>().OnCompleted(
                    _ =>
                    {
                        application.DisposeContext(context, null);
                        return Task.CompletedTask;
                    },
                    this);
                await application.ProcessRequestAsync(context);
            };
            return Task.CompletedTask;
        }

        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
            // The sockets are not this object's.
        }
    }
}
