using System.Net;
using FastLog.Configs.Spelling;

namespace FastLog.Configs;

/// <summary>Reads <c>max.connections.per.ip.overrides</c>: <c>address:count</c>, separated by commas.</summary>
public static class PerIpOverrides
{
    public const string Key = "max.connections.per.ip.overrides";

    private const string LimitKey = "max.connections.per.ip";

    /// <summary>The counts by address, and by the name of a host.</summary>
    /// <exception cref="ConfigException">One is no address with a count, or nobody could connect.</exception>
    public static (Dictionary<IPAddress, int> ByAddress, Dictionary<string, int> ByHost) Read(BrokerConfigValues values)
    {
        Dictionary<IPAddress, int> byAddress = [];
        Dictionary<string, int> byHost = new(StringComparer.Ordinal);
        var list = values.Get(Key).Value ?? "";
        foreach (var text in list.Split(',').Select(JavaText.Trim).Where(one => one.Length > 0))
        {
            var colon = text.LastIndexOf(':');
            var host = JavaText.Trim(text[..Math.Max(colon, 0)]);
            var count = JavaText.ParseWhole(JavaText.Trim(text[(colon + 1)..]));
            var isAddress = IPAddress.TryParse(host.AsSpan().Trim("[]"), out var address);
            if (count is not (>= int.MinValue and <= int.MaxValue) || !(isAddress || IsHostName(host)))
            {
                throw ConfigException.About(
                    Key, $"{Quoted.Value(text)} is not allowed (expected address:count or host:count)");
            }

            // Kafka takes a negative count, and lets nobody in with it.
            var max = (int)Math.Max(count.Value, 0);
            if (isAddress)
            {
                byAddress[address!.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address] = max;
            }
            else
            {
                byHost[host] = max;
            }
        }

        var limit = (long)BrokerConfigDefinitions.Catalog[LimitKey].Parse(values.Get(LimitKey).Value!);
        return byAddress.Count + byHost.Count > 0 || limit > 0
            ? (byAddress, byHost)
            : throw ConfigException.About(LimitKey, $"'0' is not allowed (expected 1 or more, or addresses in {Key})");
    }

    /// <summary>Whether a text can name a host. One of only digits and dots is a mistyped address.</summary>
    public static bool IsHostName(string text) =>
        text.Length <= 254 && text.Any(char.IsAsciiLetter)
        && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
}
