namespace FedActors.Network.Client;

/// <summary>Thrown if a seed node refuses a request.</summary>
internal sealed class ProblemException(Problem problem) : Exception($"{problem.Reason}: {problem.Detail}")
{
    public Problem Problem { get; } = problem;

    /// <summary>Creates the exception from any HTTP error response.</summary>
    public static async Task<ProblemException> ReadAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        int status = (int)response.StatusCode;
        if (response.Content.Headers.ContentType?.MediaType == WirePaths.ProblemType)
        {
            byte[] buffer = ArrayPool<byte>.Shared.Rent(WireLimits.MessageBytesMax);
            try
            {
                await using Stream body = await response.Content.ReadAsStreamAsync(cancellation);
                int length = await body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellation);
                return new ProblemException(Problem.Read(buffer.AsSpan(0, length)));
            }
            catch (WireException error)
            {
                return Plain(status, $"the seed node returned status {status} with an unreadable error response: {error.Detail}");
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }

        return Plain(status, $"the response was {status} {response.ReasonPhrase}, which did not come from a seed node: either a "
            + "proxy in between cannot reach the seed node, or another service is listening at this address");
    }

    // An error that does not come from a seed node may be temporary, so it is marked retryable and must not stop a node.
    private static ProblemException Plain(int status, string detail) => new(new Problem(status, Reasons.InternalError, detail, Retryable: true));
}
