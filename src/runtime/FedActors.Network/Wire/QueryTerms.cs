using System.ComponentModel.DataAnnotations;

namespace FedActors.Network.Wire;

/// <summary>The wire form of a <see cref="QueryTask"/> within a task.</summary>
internal sealed record QueryTerms(
    [property: Range(1, QueryTerms.QueryLengthMax)] int QueryLength,
    [property: Range(1, QueryTerms.AnswerLengthMax)] int AnswerLength,
    bool IsMasked,
    Sha256Digest? Keys,
    [property: Sentence] string Purpose)
{
    public const int QueryLengthMax = (QueryBlob.BytesMax / sizeof(float)) + 1, AnswerLengthMax = Query.AnswerLengthMax + 1;

    public static QueryTerms Of(QueryTask task) => new(task.QueryLength, task.AnswerLength, task.IsMasked, task.Keys, task.Purpose);

    public QueryTask ToTask() => new(QueryLength, AnswerLength, IsMasked, Keys) { Purpose = Purpose };
}
