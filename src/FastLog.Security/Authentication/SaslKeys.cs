using System.Globalization;
using static FastLog.Security.Properties.PropertyValues;

namespace FastLog.Security.Authentication;

/// <summary>Reads values that the SASL keys of brokers and clients share.</summary>
internal static class SaslKeys
{
    public const string Jaas = "sasl.jaas.config";
    public const string ServerHandler = "sasl.server.callback.handler.class";
    public const string LoginHandler = "sasl.login.callback.handler.class";

    /// <exception cref="FormatException">It is no whole number from 0 on.</exception>
    public static long Number(Func<string, string?> find, string key, long otherwise)
    {
        if (Given(find, key) is not { } text)
        {
            return otherwise;
        }

        return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException($"{key}: '{text}' is not a whole number");
    }

    /// <exception cref="FormatException">It is neither true nor false.</exception>
    public static bool IsOn(Func<string, string?> find, string key) =>
        Given(find, key) is { } text
        && (bool.TryParse(text, out var isOn)
            ? isOn
            : throw new FormatException($"{key}: '{text}' is neither true nor false"));

    /// <summary>Refuses a class of somebody's own that judges tokens: its checks would not be made.</summary>
    /// <exception cref="FormatException">One is named.</exception>
    public static void CheckValidator(Func<string, string?> find)
    {
        const string key = "sasl.oauthbearer.jwt.validator.class";
        const string package = "org.apache.kafka.common.security.oauthbearer.";
        if (Given(find, key) is not (null or package + "DefaultJwtValidator" or package + "BrokerJwtValidator"
            or package + "ClientJwtValidator"))
        {
            throw new FormatException($"{key}: FastLog runs no Java classes (remove the key)");
        }
    }

    /// <exception cref="FormatException">It is neither a file nor an HTTP address.</exception>
    public static Uri? Address(Func<string, string?> find, string key)
    {
        if (Given(find, key) is not { } text)
        {
            return null;
        }

        return Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "file" or "http" or "https"
            ? url
            : throw new FormatException($"{key}: '{text}' cannot be used (expected file:///PATH or an HTTP address)");
    }

    /// <summary>The login of a mechanism; null when none is given.</summary>
    /// <exception cref="FormatException">It cannot be read, or is for another mechanism.</exception>
    public static JaasLogin? Login(Func<string, string?> find, string mechanism)
    {
        if (Given(find, Jaas) is not { } text)
        {
            return null;
        }

        JaasLogin login;
        try
        {
            login = JaasLogin.Parse(text);
        }
        catch (FormatException e)
        {
            throw new FormatException($"{Jaas}: {e.Message}", e);
        }

        return login.Module == JaasLogin.ModuleOf(mechanism)
            ? login
            : throw new FormatException(
                $"{Jaas}: {login.Module} does not log in with {mechanism} (expected {JaasLogin.ModuleOf(mechanism)})");
    }
}
