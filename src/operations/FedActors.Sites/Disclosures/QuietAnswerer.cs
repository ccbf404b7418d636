namespace FedActors.Sites.Disclosures;

/// <summary>
/// Wraps a query answerer and logs its failures locally. Refusal messages are sent to the seed node, but exception messages are
/// not, because they can quote a data row.
/// </summary>
internal sealed class QuietAnswerer(IQueryAnswerer answerer, ILogger log) : IQueryAnswerer
{
    public int LastStride => answerer.LastStride;

    public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation)
    {
        try
        {
            return answerer.Answer(query, cancellation);
        }
        catch (QueryRefusedException refusal)
        {
            string reason = SafeText.Line(refusal.Message);
            log.Event(LogLevel.Warning, "query-refused", $"a query was refused: {reason}", ("reason", reason));
            throw;
        }
        catch (Exception error) when (error is not OperationCanceledException || !cancellation.IsCancellationRequested)
        {
            throw new QueryRefusedException($"the query failed at the site: {Withhold(error, log)}")
            {
                Failure = NodeFailures.FindShortage(error) ?? NodeFailure.Other,
            };
        }
    }

    /// <summary>Logs an exception locally and returns the generic text to send instead.</summary>
    public static string Withhold(Exception error, ILogger log)
    {
        log.Event(LogLevel.Warning, "query-failed", $"a query failed: {error}", ("reason", error.Message));
        return "the node's own log has the reason";
    }
}
