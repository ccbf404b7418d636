namespace FedActors.Core.Queries;

/// <summary>How a computation ended.</summary>
/// <param name="Result">The output of <see cref="IQuerySource.Finish"/>; null if the run ended without a result.</param>
internal sealed record QueryOutcome(RunEnd End, byte[]? Result)
{
    public static QueryOutcome Of(RunEnd end, IModelStore models) =>
        new(end, end.Reason == RunEndReason.TargetReached ? QueryBlob.Unpack(models.Find(end.Model)!) : null);
}
