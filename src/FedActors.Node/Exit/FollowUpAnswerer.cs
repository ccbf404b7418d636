namespace FedActors.Node.Exit;

/// <summary>
/// Answers follow-up queries. They are covered by the checks of their round's task, so the site answers them only after it has
/// sent its histograms for that task, and only with further histograms.
/// </summary>
internal sealed class FollowUpAnswerer(IQueryAnswerer answerer, QueryClient client, SumRelease sum, ExitSession exit)
{
    /// <summary>Returns the logged answer, or no bytes if the query must come as a task.</summary>
    public ReadOnlyMemory<byte> Answer(WireMessage.FollowUp query)
    {
        // A task holds the same lock while it computes, so a delayed follow-up cannot run in the middle of a later round.
        lock (answerer)
        {
            if (!exit.MayFollowUp(query.Key))
            {
                return default;
            }

            try
            {
                long[] values = answerer.Answer(query.Query, CancellationToken.None);
                ReadOnlyMemory<byte> body =
                    sum.IsHistogram ? client.EncodeFollowUp(query.Key.Round, query.Number, query.Query.Span, values) : default;
                return !body.IsEmpty && exit.RecordFollowUp(query.Key, body.Length) ? body : default;
            }
            catch (Exception)
            {
                // The task that repeats the query reports the failure.
                return default;
            }
            finally
            {
                // The round's own answer is logged again if a new leader asks for it.
                (sum.IsHistogram, sum.Values) = (true, null);
            }
        }
    }
}
