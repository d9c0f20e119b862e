namespace FastLog.Tiering.Stores;

/// <summary>Passes a server's Retry-After to the current attempt. It sits below the SDKs, whose exceptions lack it.
/// </summary>
internal sealed class RetryAfterHandler(HttpMessageHandler transport) : DelegatingHandler(transport)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);

        // A date counts from the server's own time, since the clocks may differ.
        if (response is { IsSuccessStatusCode: false, Headers.RetryAfter: { } asked }
            && (asked.Delta ?? (asked.Date - response.Headers.Date)) is { } pause)
        {
            StoreAttempt.NoteAskedPause(pause);
        }

        return response;
    }
}
