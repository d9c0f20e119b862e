using FastLog.Broker.Listeners;
using FastLog.Protocol;

namespace FastLog.Broker.Authorization;

/// <summary>
/// What each API needs on one kind of listener, as its feature declares it. Some APIs, such as Fetch, mean something
/// else on the listeners of controllers than on those of clients.
/// </summary>
public sealed class ApiRights
{
    private readonly Dictionary<ApiKey, ApiRight> _byApi;

    private ApiRights(Func<Api, bool> isServed) =>
        _byApi = ApiTable.All.Where(isServed).ToDictionary(api => api.Key, api => api.Rights);

    /// <summary>On listeners for clients.</summary>
    public static ApiRights OfBrokers { get; } = new(api => api.OnBrokers is not null);

    /// <summary>On listeners of controllers: mostly what nodes ask each other.</summary>
    public static ApiRights OfControllers { get; } = new(api => api.OnControllers is not null);

    /// <summary>What an API needs; null for one that is not served here.</summary>
    public ApiRight? Find(ApiKey api) => _byApi.GetValueOrDefault(api);
}
