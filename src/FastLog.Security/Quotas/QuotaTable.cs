using System.Collections.Immutable;
using System.Net;
using Values = System.Collections.Immutable.ImmutableSortedDictionary<string, double>;

namespace FastLog.Security.Quotas;

/// <summary>A limit that holds for a client, and with whom the client shares it.</summary>
/// <param name="PerSecond">The limit.</param>
/// <param name="User">The user whose clients share it; null when all users do.</param>
/// <param name="ClientId">The client id whose connections share it; null when all of the user's do.</param>
public readonly record struct QuotaLimit(double PerSecond, string? User, string? ClientId);

/// <summary>All quotas that are set. Immutable; a change copies no other entity's quotas.</summary>
public sealed class QuotaTable
{
    private static readonly Values NoValues = ImmutableSortedDictionary.Create<string, double>(StringComparer.Ordinal);

    private readonly ImmutableSortedDictionary<QuotaEntity, IReadOnlyDictionary<string, double>> _entities;
    private readonly int _clientsCount;

    // One address can be written in several ways, each with a rate of its own.
    private readonly ImmutableDictionary<IPAddress, Values> _connectionRates;
    private readonly Values _connectionRatesOfHosts;

    /// <summary>Makes a table; what comes later for the same entity and key counts.</summary>
    /// <param name="quotas">Each entity with a key and its value.</param>
    public QuotaTable(IEnumerable<(QuotaEntity Entity, string Key, double Value)> quotas)
    {
        ArgumentNullException.ThrowIfNull(quotas);
        var all = quotas.Aggregate(Empty, (table, quota) => table.With(quota.Entity, quota.Key, quota.Value));
        (_entities, _clientsCount) = (all._entities, all._clientsCount);
        (_connectionRates, _connectionRatesOfHosts) = (all._connectionRates, all._connectionRatesOfHosts);
    }

    private QuotaTable(
        ImmutableSortedDictionary<QuotaEntity, IReadOnlyDictionary<string, double>> entities,
        int clientsCount,
        ImmutableDictionary<IPAddress, Values> connectionRates,
        Values connectionRatesOfHosts)
    {
        (_entities, _clientsCount) = (entities, clientsCount);
        (_connectionRates, _connectionRatesOfHosts) = (connectionRates, connectionRatesOfHosts);
    }

    /// <summary>No quota at all.</summary>
    public static QuotaTable Empty { get; } = new(
        ImmutableSortedDictionary.Create<QuotaEntity, IReadOnlyDictionary<string, double>>(
            Comparer<QuotaEntity>.Create(Compare)),
        clientsCount: 0,
        ImmutableDictionary.Create<IPAddress, Values>(),
        NoValues);

    /// <summary>Whether any user or client id has a quota.</summary>
    public bool HasClients => _clientsCount > 0;

    /// <summary>Whether any address has a quota.</summary>
    public bool HasAddresses => _entities.Count > _clientsCount;

    /// <summary>Every entity with its quotas by key.</summary>
    public IReadOnlyDictionary<QuotaEntity, IReadOnlyDictionary<string, double>> Entities => _entities;

    /// <summary>The names of the hosts that have a connection rate.</summary>
    public IEnumerable<string> Hosts => _connectionRatesOfHosts.Keys;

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

    /// <summary>Connections a second that may come from an address; null for any number. Its own quota counts first,
    /// then the lowest of its names'.</summary>
    public double? FindRateOfHost(IPAddress address, IEnumerable<string> names)
    {
        ArgumentNullException.ThrowIfNull(address);
        return !HasAddresses ? null
            : _connectionRates.TryGetValue(address, out var rates) ? rates.Values.Min()
            : names.Where(_connectionRatesOfHosts.ContainsKey).Min(name => (double?)_connectionRatesOfHosts[name])
                ?? Value(QuotaKeys.ConnectionCreationRate, new(Ip: QuotaName.Default));
    }

    /// <summary>The table with one quota set, or without it for null.</summary>
    public QuotaTable With(QuotaEntity entity, string key, double? value)
    {
        var values = Set(_entities.TryGetValue(entity, out var before) ? (Values)before : NoValues, key, value);
        var entities = values.IsEmpty ? _entities.Remove(entity) : _entities.SetItem(entity, values);
        var (ofAddresses, ofHosts) = (_connectionRates, _connectionRatesOfHosts);
        if (key == QuotaKeys.ConnectionCreationRate && entity.Ip?.Name is { } name)
        {
            if (IPAddress.TryParse(name, out var address))
            {
                address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
                var rates = Set(ofAddresses.TryGetValue(address, out var known) ? known : NoValues, name, value);
                ofAddresses = rates.IsEmpty ? ofAddresses.Remove(address) : ofAddresses.SetItem(address, rates);
            }
            else
            {
                ofHosts = Set(ofHosts, name, value);
            }
        }

        var clientsCount = _clientsCount + (entity.Ip is null ? entities.Count - _entities.Count : 0);
        return new(entities, clientsCount, ofAddresses, ofHosts);
    }

    private static Values Set(Values values, string key, double? value) =>
        value is null ? values.Remove(key) : values.SetItem(key, value.Value);

    private static int Compare(QuotaEntity one, QuotaEntity other) =>
        Compare(one.Ip, other.Ip) is not 0 and var byIp ? byIp
        : Compare(one.User, other.User) is not 0 and var byUser ? byUser
        : Compare(one.ClientId, other.ClientId);

    private static int Compare(QuotaName? one, QuotaName? other) => one.HasValue == other.HasValue
        ? string.CompareOrdinal(one?.Name, other?.Name)
        : one.HasValue.CompareTo(other.HasValue);

    private QuotaLimit? Of(string key, QuotaEntity entity, string? user, string? clientId) =>
        Value(key, entity) is { } value ? new QuotaLimit(value, user, clientId) : null;

    private double? Value(string key, QuotaEntity entity) =>
        _entities.TryGetValue(entity, out var values) && values.TryGetValue(key, out var value) ? value : null;
}
