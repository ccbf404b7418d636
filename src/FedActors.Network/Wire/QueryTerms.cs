using System.ComponentModel.DataAnnotations;

namespace FedActors.Network.Wire;

/// <summary>The wire form of a <see cref="QueryTask"/> within a task.</summary>
internal sealed record QueryTerms(
    [property: Range(1, (QueryBlob.BytesMax / sizeof(float)) + 1)] int QueryLength,
    [property: Range(1, Query.AnswerLengthMax + 1)] int AnswerLength,
    bool IsMasked,
    Sha256Digest? Keys,
    [property: Sentence] string Purpose)
{
    public static QueryTerms Of(QueryTask task) => new(task.QueryLength, task.AnswerLength, task.IsMasked, task.Keys, task.Purpose);

    public QueryTask ToTask() => new(QueryLength, AnswerLength, IsMasked, Keys) { Purpose = Purpose };
}
