using FastLog.Configs.Catalogue;
using FastLog.Security;

namespace FastLog.Configs;

/// <summary>
/// Judges keys of TLS and SASL that no listener of this node speaks. One that asks for the protection is refused: its
/// owner believes in something that is not there. One that would protect nothing here either way gets a warning.
/// </summary>
internal sealed class UnspokenProtection(BrokerConfigValues values, BrokerListeners listeners, bool isBroker)
{
    // They say how TLS or SASL is spoken, not that it shall be.
    private static readonly string[] Manners =
    [
        "ssl.cipher.suites", "ssl.enabled.protocols", "ssl.endpoint.identification.algorithm", "ssl.protocol",
        "ssl.keystore.type", "ssl.truststore.type", "ssl.principal.mapping.rules", "sasl.kerberos.", "sasl.mechanism.",
        ".claim.name",
    ];

    private readonly ListenerPlan _plan = new(name => values.Get(name).Value);

    /// <summary>The HTTP endpoints that speak TLS.</summary>
    public required IReadOnlyList<Listener> OverHttps { get; init; }

    /// <exception cref="ConfigException">Keys ask for what nothing speaks; the message names them.</exception>
    public void Check(List<string> warnings)
    {
        Check(TlsKeys.All, SecurityProtocols.UsesTls, "TLS", "SSL", warnings);
        Check(SaslKeys.All, SecurityProtocols.UsesSasl, "SASL", "SASL_SSL", warnings);
    }

    private static bool IsOf(string key, string listener) =>
        key.StartsWith(ListenerPrefix.Of(listener, ""), StringComparison.Ordinal);

    private void Check(
        ConfigDefinition[] keys, Func<SecurityProtocol, bool> speaks, string what, string name, List<string> warnings)
    {
        List<string> speakers = [.. _plan.Used.Where(one => listeners.FindProtocol(one) is { } its && speaks(its))];
        if (speaks(SecurityProtocol.Ssl))
        {
            speakers.AddRange(OverHttps.Select(listener => listener.Name));
        }

        var unheard = (
            from pair in values.Set
            let definition = BrokerConfigDefinitions.Find(pair.Key)!
            where definition is { WithoutProtection: not null, InUse: true }
                && keys.Any(key => pair.Key.EndsWith(key.Name, StringComparison.Ordinal))
                && Protection.Asks(definition, pair.Value)
                && !speakers.Exists(listener => !ListenerPrefix.IsOn(pair.Key) || IsOf(pair.Key, listener))
            select pair).ToLookup(pair => IsIdle(pair.Key, pair.Value, speakers.Count > 0), pair => pair.Key);
        if (unheard[false].Any())
        {
            throw new ConfigException(
                $"{string.Join(", ", unheard[false].Distinct())}: no matching listener uses {what} (add one such as "
                + $"{name}://:9093 to listeners, or remove the key)");
        }

        if (unheard[true].Any())
        {
            warnings.Add(
                $"{string.Join(", ", unheard[true].Distinct())}: without effect, since no matching listener of this "
                + $"node uses {what}");
        }
    }

    // One file often serves all nodes, so a node has keys for listeners that only others open.
    private bool IsIdle(string key, string value, bool isSpokenHere) =>
        Manners.Any(part => key.Contains(part, StringComparison.Ordinal))
        || (key == "sasl.enabled.mechanisms" && value.Trim() == Protection.BitnamiMechanisms)
        || (ListenerPrefix.IsOn(key)
            ? (isSpokenHere || !isBroker) && IsOfOtherNodes(key)
            : !isBroker);

    // A name that has no protocol may be a misspelt one of this node.
    private bool IsOfOtherNodes(string key) =>
        (!isBroker
            && (IsOf(key, BrokerConfig.SchemaRegistryListenerName) || IsOf(key, BrokerConfig.RestProxyListenerName)))
        || (values.IsSet("listener.security.protocol.map")
            && _plan.Named.Except(_plan.Used).Any(name => IsOf(key, name)));
}
