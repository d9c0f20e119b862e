namespace FastLog.Configs;

/// <summary>Warns when rights depend on a claim of OAuth tokens that users may be able to choose.</summary>
internal static class NameClaimWarnings
{
    // The profile claims, which are no identifiers (OpenID Connect Core, 5.7), and their like at Entra ID and Cognito.
    private static readonly string[] ChosenClaims =
    [
        "preferred_username", "name", "nickname", "given_name", "middle_name", "family_name", "email", "phone_number",
        "upn", "unique_name", "username", "cognito:username",
    ];

    public static IEnumerable<string> For(BrokerConfig config)
    {
        if (!config.Authorization.IsEnabled)
        {
            return [];
        }

        // No token can name ANONYMOUS.
        var danger = config.Authorization.SuperUsers.FirstOrDefault(user => user != "User:ANONYMOUS") is { } superUser
            ? $"whoever takes the name of {Quoted.Value(superUser)} in super.users may do everything"
            : "whoever takes another user's name gets that user's ACLs";
        return config.SaslListeners.Values.SelectMany(listener => listener.Mechanisms)
            .Select(mechanism => mechanism.Tokens.SubjectClaim)
            .Intersect(ChosenClaims)
            .Select(claim => $"sasl.oauthbearer.sub.claim.name: many providers let users choose their {claim}, and "
                + $"{danger} (use a claim that the provider assigns, such as sub)");
    }
}
