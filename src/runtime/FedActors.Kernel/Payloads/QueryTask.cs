namespace FedActors.Core.Queries;

/// <summary>
/// The metadata of a task's query. The query itself is downloaded in the same way as a model, using the digest in the task.
/// </summary>
/// <param name="QueryLength">The length of the packed query in float32 slots.</param>
/// <param name="AnswerLength">
/// The number of int64 values in the uploaded answer. A masked answer has one extra value: a tag that identifies the masking
/// keys.
/// </param>
/// <param name="Keys">
/// The digest of the key list from which masks are derived; null if the keys are agreed during this attempt.
/// </param>
internal sealed record QueryTask(int QueryLength, int AnswerLength, bool IsMasked, Sha256Digest? Keys)
{
    /// <summary>A description of the round, for progress displays.</summary>
    public string Purpose { get; init; } = "";

    /// <summary>Whether a slow site may do less work. Only the aggregator knows this.</summary>
    internal bool IsSampled { get; init; }

    /// <summary>Whether the model has been fitted. Only the aggregator knows this.</summary>
    internal bool IsScoring { get; init; }

    /// <summary>The number of values in the answer, excluding the key tag of a masked answer.</summary>
    internal int SumLength => AnswerLength - (IsMasked ? 1 : 0);

    /// <summary>
    /// Returns the tag that is appended to a masked answer to identify the masking keys. The tag is needed because an answer
    /// masked with different keys would corrupt the sum.
    /// </summary>
    internal static long TagOf(Sha256Digest keys) => BitConverter.ToInt64(keys.ToArray());
}
