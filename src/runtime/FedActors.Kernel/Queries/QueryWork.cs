namespace FedActors.Core.Queries;

/// <summary>A site's work in a computation. Each int64 of the answer occupies two float32 elements of the update.</summary>
/// <param name="isMaskedLater">
/// Whether the answer will be masked before it leaves the site. If so, no digest of the unmasked answer is needed.
/// </param>
internal sealed class QueryWork(IQueryAnswerer answerer, bool isMaskedLater = false) : ISiteWork
{
    /// <summary>The prefix that marks a refusal as permanent, meaning that a retry would also be refused.</summary>
    public const string Refused = TaskRefusal.QueryPrefix;

    private readonly ArrayCache<float> _updates = new();

    public LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation)
    {
        try
        {
            // A cancelled query may still be running when the next one starts, and both would use the answerer's caches.
            lock (answerer)
            {
                ReadOnlySpan<float> answer = MemoryMarshal.Cast<long, float>(answerer.Answer(QueryBlob.Unpack(model), cancellation));

                // Stop here if the task was cancelled, so that it cannot overwrite the next task's update.
                cancellation.ThrowIfCancellationRequested();
                float[] values = _updates.Take(answer.Length);
                answer.CopyTo(values);
                return Ready(values, isMaskedLater ? default : Sha256Digest.Of(values));
            }
        }
        catch (QueryRefusedException refusal)
        {
            return new LocalUpdate.None(Refused + refusal.Message) { Failure = refusal.Failure };
        }
    }

    public void Settle(RoundNumber round)
    {
        // Answers do not depend on earlier answers, so there is no state to update.
    }

    public static LocalUpdate.Ready UpdateOf(ReadOnlySpan<long> answer) =>
        Ready(MemoryMarshal.Cast<long, float>(answer).ToArray(), Sha256Digest.Of(MemoryMarshal.AsBytes(answer)));

    /// <remarks>
    /// The metadata always reports one example, because a site's row count may be disclosed only within the answer.
    /// </remarks>
    public static UpdateNote NoteOf(Sha256Digest answer) => new(answer, Examples: 1, Steps: 0, null, null, null);

    private static LocalUpdate.Ready Ready(float[] values, Sha256Digest digest) => new(values, NoteOf(digest));
}
