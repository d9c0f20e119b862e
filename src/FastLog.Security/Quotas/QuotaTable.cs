using System.Net;

namespace FastLog.Security.Quotas;

/// <summary>A limit that holds for a client, and with whom the client shares it.</summary>
/// <param name="PerSecond">The limit.</param>
/// <param name="User">The user whose clients share it; null when all users do.</param>
/// <param name="ClientId">The client id whose connections share it; null when all of the user's do.</param>
public readonly record struct QuotaLimit(double PerSecond, string? User, string? ClientId);

/// <summary>All quotas that are set. Immutable.</summary>
public sealed class QuotaTable
{
    private readonly Dictionary<QuotaEntity, IReadOnlyDictionary<string, double>> _entities;
    private readonly Dictionary<IPAddress, double> _connectionRates = [];
    private readonly Dictionary<string, double> _connectionRatesOfHosts = new(StringComparer.Ordinal);

    /// <summary>Makes a table; what comes later for the same entity and key counts.</summary>
    /// <param name="quotas">Each entity with a key and its value.</param>
    public QuotaTable(IEnumerable<(QuotaEntity Entity, string Key, double Value)> quotas)
    {
        ArgumentNullException.ThrowIfNull(quotas);
        var entities = new Dictionary<QuotaEntity, Dictionary<string, double>>();
        foreach (var (entity, key, value) in quotas)
        {
            if (!entities.TryGetValue(entity, out var values))
            {
                entities[entity] = values = new Dictionary<string, double>(StringComparer.Ordinal);
            }

            values[key] = value;
            if (key == QuotaKeys.ConnectionCreationRate && entity.Ip?.Name is { } name)
            {
                // One address can be written in several ways.
                if (IPAddress.TryParse(name, out var address))
                {
                    _connectionRates[address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address] = value;
                }
                else
                {
                    _connectionRatesOfHosts[name] = value;
                }
            }

            HasClients |= entity.Ip is null;
            HasAddresses |= entity.Ip is not null;
        }

        _entities = entities.ToDictionary(
            pair => pair.Key, pair => (IReadOnlyDictionary<string, double>)pair.Value);
    }

    /// <summary>No quota at all.</summary>
    public static QuotaTable Empty { get; } = new([]);

    /// <summary>Whether any user or client id has a quota.</summary>
    public bool HasClients { get; }

    /// <summary>Whether any address has a quota.</summary>
    public bool HasAddresses { get; }

    /// <summary>Every entity with its quotas by key.</summary>
    public IReadOnlyDictionary<QuotaEntity, IReadOnlyDictionary<string, double>> Entities => _entities;

    /// <summary>The names of the hosts that have a connection rate.</summary>
    internal IEnumerable<string> Hosts => _connectionRatesOfHosts.Keys;

    /// <summary>
    /// The limit that holds for a client. Kafka's order: the user counts before the client id, a name before the
    /// default, and both together before one alone.
    /// </summary>
    /// <param name="key">What is limited.</param>
    /// <param name="user">The user's name.</param>
    /// <param name="clientId">What the client calls itself; may be empty.</param>
    public QuotaLimit? Find(string key, string user, string clientId)
    {
        if (!HasClients)
        {
            return null;
        }

        var (byUser, byClient) = (new QuotaName(user), new QuotaName(clientId));
        return Of(key, new(byUser, byClient), user, clientId)
            ?? Of(key, new(byUser, QuotaName.Default), user, clientId)
            ?? Of(key, new(byUser), user, null)
            ?? Of(key, new(QuotaName.Default, byClient), user, clientId)
            ?? Of(key, new(QuotaName.Default, QuotaName.Default), user, clientId)
            ?? Of(key, new(QuotaName.Default), user, null)
            ?? Of(key, new(null, byClient), null, clientId)
            ?? Of(key, new(null, QuotaName.Default), null, clientId);
    }

    /// <summary>Connections a second that may come from an address; null for any number.</summary>
    public double? FindConnectionRate(IPAddress address) => FindRateOfHost(address, []);

    /// <summary>The same for an address with names. Its own quota counts first, then the lowest of its names'.
    /// </summary>
    internal double? FindRateOfHost(IPAddress address, IEnumerable<string> names)
    {
        ArgumentNullException.ThrowIfNull(address);
        return !HasAddresses ? null
            : _connectionRates.TryGetValue(address, out var value) ? value
            : names.Where(_connectionRatesOfHosts.ContainsKey).Min(name => (double?)_connectionRatesOfHosts[name])
                ?? Value(QuotaKeys.ConnectionCreationRate, new(Ip: QuotaName.Default));
    }

    private QuotaLimit? Of(string key, QuotaEntity entity, string? user, string? clientId) =>
        Value(key, entity) is { } value ? new QuotaLimit(value, user, clientId) : null;

    private double? Value(string key, QuotaEntity entity) =>
        _entities.TryGetValue(entity, out var values) && values.TryGetValue(key, out var value) ? value : null;
}
