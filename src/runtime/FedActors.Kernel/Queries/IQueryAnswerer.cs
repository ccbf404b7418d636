namespace FedActors.Core.Queries;

/// <summary>Answers a computation's queries at a site. The same query always produces the same answer.</summary>
internal interface IQueryAnswerer
{
    /// <summary>The last answer took one part in this many of the work. Only an emulated machine needs to know.</summary>
    int LastStride => 1;

    /// <returns>The answer. The next call may overwrite it.</returns>
    /// <exception cref="QueryRefusedException">The site's rules do not allow this query to be answered.</exception>
    long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation);
}

/// <summary>
/// Thrown if a site refuses a query. The message leaves the site, so it must disclose nothing about individual rows.
/// </summary>
internal sealed class QueryRefusedException(string message) : Exception(message)
{
    /// <summary>Why the site was unable to answer; null if it refuses on purpose.</summary>
    public NodeFailure? Failure { get; init; }
}
