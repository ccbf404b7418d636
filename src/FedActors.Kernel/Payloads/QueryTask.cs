namespace FedActors.Core.Queries;

/// <summary>The metadata of a task's query. The query itself is fetched like a model, by the task's digest.</summary>
/// <param name="QueryLength">The length of the packed query in float32 slots.</param>
/// <param name="AnswerLength">
/// The number of int64 values in the uploaded body. A masked body has one extra value, the tag.
/// </param>
/// <param name="Keys">
/// The digest of the key list from which masks are derived; null if the keys are agreed during this attempt.
/// </param>
public sealed record QueryTask(int QueryLength, int AnswerLength, bool IsMasked, Sha256Digest? Keys)
{
    /// <summary>A description of the round, for progress displays.</summary>
    public string Purpose { get; init; } = "";

    /// <summary>The number of values in the answer, without the tag.</summary>
    internal int SumLength => AnswerLength - (IsMasked ? 1 : 0);

    /// <summary>
    /// Returns the tag that ends a masked body. The tag identifies the keys, because a body masked with other keys would
    /// corrupt the sum.
    /// </summary>
    internal static long TagOf(Sha256Digest keys) => BitConverter.ToInt64(keys.ToArray());
}
