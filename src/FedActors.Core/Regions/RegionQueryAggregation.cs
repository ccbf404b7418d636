namespace FedActors.Core.Regions;

/// <summary>
/// The aggregation logic for a region in a computation: it stores the parent run's queries and sums the answers of the region's
/// sites. It keeps no computation state.
/// </summary>
internal sealed class RegionQueryAggregation(bool isMasked, RegionBridge parent, IModelStore queries) : IAggregation
{
    private readonly QuerySum _sum = new(isMasked);

    // The digest of the most recently stored query.
    private Sha256Digest _given;

    public ISumWork Sum => _sum;

    /// <remarks>The length of the most recent sum. It is used only to choose the thread that adds an answer to the sum.</remarks>
    public int Dimension => _sum.Dimension;

    public void Open(RoundRecord? last) => _given = last?.NextModel ?? default;

    public Sha256Digest StoreModel() => _given;

    public void OpenSum(RoundEffect.OpenSum attempt) => _sum.Open(attempt, attempt.Query!.SumLength, []);

    public RoundInput Perform(RoundEffect.Job job, Func<IClosedSum> total)
    {
        var take = job as RegionEffect.TakeModel ?? throw IAggregation.Unknown(job);
        _given = queries.Put(take.Model);
        return new RoundInput.ModelTaken(take.Digest, null);
    }

    public CloseResult Close(RoundPlan plan, Func<IClosedSum> total) => plan.Slots.Count == 0
        ? new CloseResult(_given, SumDigest: default, UpdateNorm: 0, Evaluation: null)
        : new CloseResult(plan.Model, total().Digest(), UpdateNorm: 0, Evaluation: null);

    public void Keep(RoundRecord committed) => queries.Keep(committed.NextModel);

    public void Advance(RoundRecord committed)
    {
        // Nothing to do: the sum is kept until the next attempt opens a new one.
    }

    public void Notify(RoundEffect.Notice notice)
    {
        switch (notice)
        {
            case RegionEffect.Announce announce: parent.Announce(announce.Examples, announce.Size); break;
            case RegionEffect.DeclineTask decline: parent.Decline(decline.Task, decline.Reason); break;
            case RegionEffect.AnswerQuery answer: parent.Answer(answer.Task, QueryWork.UpdateOf(_sum.Values.Span)); break;
            default: throw IAggregation.Unknown(notice);
        }
    }
}
