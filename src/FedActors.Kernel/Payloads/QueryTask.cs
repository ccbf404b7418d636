namespace FedActors.Core.Queries;

/// <summary>What a task says of its query. The query itself is fetched like a model, by the task's digest.</summary>
/// <param name="QueryLength">The float32 places of the packed query.</param>
/// <param name="AnswerLength">The int64 values of the uploaded body. A masked body has one more than the answer.</param>
/// <param name="Keys">Digest of the list of keys from which masks are derived; null if keys are agreed in this attempt.</param>
public sealed record QueryTask(int QueryLength, int AnswerLength, bool IsMasked, Sha256Digest? Keys)
{
    /// <summary>What the round does, for progress displays.</summary>
    public string Purpose { get; init; } = "";

    /// <summary>The values of the answer itself.</summary>
    internal int SumLength => AnswerLength - (IsMasked ? 1 : 0);

    /// <summary>
    /// The last value of a masked body. It names the keys, because a body under other keys would spoil the sum.
    /// </summary>
    internal static long TagOf(Sha256Digest keys) => BitConverter.ToInt64(keys.ToArray());
}
