using System.Globalization;
using System.Text.Json;
using FastLog.Security.Properties;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>Reads what a token endpoint answers (RFC 6749, 5), with the liberties that issuers take.</summary>
internal static class IssuerAnswer
{
    /// <exception cref="JsonException">It has no token.</exception>
    public static BearerToken TokenOf(byte[] body, DateTimeOffset now)
    {
        using var answer = Parse(body);

        // Google answers an assertion with an id_token only.
        var token = Find(answer, "access_token") ?? Find(answer, "id_token")
            ?? throw new JsonException($"there is no access_token in its answer{ErrorOf(body)}");

        // Not every token can be read by its holder. Microsoft's older endpoints put the number in quotes.
        return TokenClaims.Read(token)?.TimeMs("exp") is null
            && double.TryParse(Find(answer, "expires_in"), CultureInfo.InvariantCulture, out var seconds) && seconds > 0
            ? new BearerToken(token, now.AddSeconds(Math.Min(seconds, int.MaxValue)))
            : new BearerToken(token);
    }

    /// <summary>The reason of a refusal, to be appended to a message; empty when the answer gives none.</summary>
    public static string ErrorOf(byte[] body)
    {
        try
        {
            using var answer = Parse(body);
            string[] names = ["error", "error_description", "errorCode", "errorSummary"];
            var texts = names.Select(name => Find(answer, name)).OfType<string>();
            return string.Concat(texts.Select(text => $": {Quoted.Plain(text)}"));
        }
        catch (JsonException)
        {
            return "";
        }
    }

    private static JsonDocument Parse(byte[] body) =>
        JsonDocument.Parse(new StreamReader(new MemoryStream(body)).ReadToEnd());

    private static string? Find(JsonDocument answer, string name) =>
        answer.RootElement.ValueKind == JsonValueKind.Object && answer.RootElement.TryGetProperty(name, out var value)
        && value.ValueKind is JsonValueKind.String or JsonValueKind.Number
        && value.ToString().Trim() is { Length: > 0 } text
            ? text
            : null;
}
