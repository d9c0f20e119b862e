using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace FastLog.WebConsole.SignOn;

/// <summary>Reads a provider's discovery document. The library's reader would also keep a second set of keys.</summary>
internal sealed class DiscoveryReader : IConfigurationRetriever<OpenIdConnectConfiguration>
{
    public async Task<OpenIdConnectConfiguration> GetConfigurationAsync(
        string address, IDocumentRetriever retriever, CancellationToken cancel) =>
        OpenIdConnectConfiguration.Create(await retriever.GetDocumentAsync(address, cancel));
}
