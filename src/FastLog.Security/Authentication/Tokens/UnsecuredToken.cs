using System.Buffers.Text;
using System.Text;
using System.Text.Json.Nodes;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>Tokens that nobody signed, for trying things out: servers believe them only when told to.</summary>
internal static class UnsecuredToken
{
    /// <summary>A token for a user.</summary>
    public static string For(string subjectClaim, string name, long nowMs, long lifetimeMs)
    {
        var claims = new JsonObject
        {
            [subjectClaim] = name,
            ["iat"] = nowMs / 1000.0,
            ["exp"] = (nowMs + lifetimeMs) / 1000.0,
        };
        return $"{Encode(new JsonObject { ["alg"] = "none" })}.{Encode(claims)}.";
    }

    private static string Encode(JsonObject document) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(document.ToJsonString()));
}
