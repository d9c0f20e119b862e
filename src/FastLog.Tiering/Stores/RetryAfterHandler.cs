namespace FastLog.Tiering.Stores;

/// <summary>Passes a server's Retry-After to the current attempt. It sits below the SDKs, whose exceptions lack it.
/// </summary>
public sealed class RetryAfterHandler(HttpMessageHandler transport) : DelegatingHandler(transport)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (response is { IsSuccessStatusCode: false, Headers.RetryAfter: { } asked })
        {
            // A date counts from the server's own time if it gives that, since the clocks may differ.
            StoreAttempt.NoteAskedPause(now => asked.Delta ?? (asked.Date!.Value - (response.Headers.Date ?? now)));
        }

        return response;
    }
}
