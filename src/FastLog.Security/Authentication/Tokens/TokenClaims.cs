using System.Buffers.Text;
using System.Text.Json;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>What a token says, not yet believed. Clients read it too, so it does without the library that checks
/// tokens; and that library takes the last of two claims with one name, and a text for a time.</summary>
public sealed class TokenClaims(JsonElement header, JsonElement claims)
{
    // No claim may stand twice: two readers could believe different ones.
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false, MaxDepth = 16 };

    /// <summary>How the token says that it is signed.</summary>
    public string? Algorithm => TextOf(header, "alg");

    /// <summary>With which key; null when it does not say.</summary>
    public string? KeyId => TextOf(header, "kid");

    /// <summary>Null when the text is no token in the compact form (RFC 7519).</summary>
    public static TokenClaims? Read(string text)
    {
        try
        {
            return text.Split('.') is [var first, var second, var signature] && Base64Url.IsValid(signature)
                && Document(first) is { ValueKind: JsonValueKind.Object } header
                && Document(second) is { ValueKind: JsonValueKind.Object } claims
                // It names extensions that a reader must know, and none is known here.
                && !header.TryGetProperty("crit", out _)
                    ? new TokenClaims(header, claims)
                    : null;
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            return null;
        }

        static JsonElement Document(string part) => JsonElement.Parse(Base64Url.DecodeFromChars(part), Strict);
    }

    /// <summary>A field of an object that is text, or null.</summary>
    public static string? TextOf(JsonElement element, string name) =>
        element.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            ? value.GetString() : null;

    public bool Has(string claim) => claims.TryGetProperty(claim, out _);

    /// <summary>Whether a claim is true. Some issuers write that as text.</summary>
    public bool IsTrue(string claim) =>
        (claims.TryGetProperty(claim, out var value) && value.ValueKind == JsonValueKind.True)
        || bool.TrueString.Equals(Text(claim), StringComparison.OrdinalIgnoreCase);

    /// <summary>A claim that is text, or null.</summary>
    public string? Text(string claim) => TextOf(claims, claim);

    /// <summary>A claim that is one text or a list of them; null when it is something else, empty when it is not
    /// there.</summary>
    public IReadOnlyList<string>? Texts(string claim) => !claims.TryGetProperty(claim, out var value)
        ? []
        : value.ValueKind switch
        {
            JsonValueKind.String => [value.GetString()!],
            JsonValueKind.Array when value.EnumerateArray().All(item => item.ValueKind == JsonValueKind.String) =>
                [.. value.EnumerateArray().Select(item => item.GetString()!)],
            _ => null,
        };

    /// <summary>A time in ms since 1970; null when it is not there or no time.</summary>
    public long? TimeMs(string claim) =>
        claims.TryGetProperty(claim, out var value) && value.ValueKind == JsonValueKind.Number
            && value.TryGetDouble(out var seconds) && seconds is >= 0 and < 1e12
            ? (long)(seconds * 1000)
            : null;
}
