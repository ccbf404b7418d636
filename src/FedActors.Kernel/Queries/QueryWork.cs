namespace FedActors.Core.Queries;

/// <summary>A site's work in a computation. Each int64 of its answer takes two float32 places of the update.</summary>
internal sealed class QueryWork(IQueryAnswerer answerer) : ISiteWork
{
    /// <summary>Begins the reason of a decline that another attempt would not change.</summary>
    public const string Refused = "refused: ";

    public LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation)
    {
        try
        {
            // A cancelled answer may still be running when the next begins, and answerers keep caches.
            lock (answerer)
            {
                return UpdateOf(answerer.Answer(QueryBlob.Unpack(model), cancellation));
            }
        }
        catch (QueryRefusedException refusal)
        {
            return new LocalUpdate.None(Refused + refusal.Message);
        }
    }

    public void Settle(RoundNumber round)
    {
        // An answer depends on no earlier one.
    }

    /// <remarks>The note claims one example, because a site's row count may leave only within the answer.</remarks>
    public static LocalUpdate.Ready UpdateOf(ReadOnlySpan<long> answer)
    {
        float[] values = MemoryMarshal.Cast<long, float>(answer).ToArray();
        return new LocalUpdate.Ready(values, new UpdateNote(Sha256Digest.Of(values), Examples: 1, Steps: 0, null, null, null));
    }
}
