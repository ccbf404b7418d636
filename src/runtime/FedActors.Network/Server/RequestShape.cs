using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>Validates a request before it is routed.</summary>
internal static class RequestShape
{
    // The name to which Kestrel renames a Content-Length header that is ignored because the body is chunked.
    private const string IgnoredLength = "X-Content-Length";

    public static Problem? Validate(HttpRequest request)
    {
        IHeaderDictionary headers = request.Headers;
        return headers.TransferEncoding.Count > 0 && (headers.ContentLength is not null || headers.ContainsKey(IgnoredLength))
            ? new Problem(400, Reasons.BadLength, "The request has both Content-Length and Transfer-Encoding; send one of them.", Retryable: false)
            : IsOfAnotherPage(request)
            ? new Problem(403, Reasons.WrongRole, "Cross-origin requests are refused: a page from another website may not use "
                + "this browser's certificate.", Retryable: false)
            : null;
    }

    /// <summary>
    /// Detects cross-site request forgery. A browser presents the operator's certificate regardless of which page makes the
    /// request, but the Origin header reliably identifies that page.
    /// </summary>
    private static bool IsOfAnotherPage(HttpRequest request) =>
        request.Headers.Origin is [{ } origin] && !HttpMethods.IsGet(request.Method) && !string.Equals(origin, $"https://{request.Host}", StringComparison.OrdinalIgnoreCase);

    /// <summary>Converts an error that Kestrel raised while reading the request body into a problem response.</summary>
    public static Problem ProblemOf(BadHttpRequestException error) => error.StatusCode switch
    {
        408 => new Problem(408, Reasons.TooSlow, "The body arrived too slowly. The received bytes are kept; resume the upload "
            + "at the first missing byte.", Retryable: true),
        413 => new Problem(413, Reasons.TooLarge, error.Message, Retryable: false),
        _ => new Problem(400, Reasons.Truncated, error.Message, Retryable: true),
    };
}
