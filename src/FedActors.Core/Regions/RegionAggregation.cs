using System.Numerics.Tensors;

namespace FedActors.Core.Regions;

/// <summary>
/// The aggregation logic for a region: it sends the region's sum to the parent run, and receives the parent's models.
/// </summary>
/// <param name="modelAfter">Loads the model that a record produced, or the initial model if the record is null.</param>
internal sealed class RegionAggregation(
    string runId, ISumWork sums, Func<RoundRecord?, ModelVector> modelAfter, RegionBridge parent, IModelStore models,
    IClosedRounds closedRounds, IReceiptStore? receiptStore) : IAggregation
{
    private ModelVector? _model;
    private ModelVector? _next;

    // The two most recent models received from the parent run.
    private (Sha256Digest Digest, ModelVector Model) _given, _before;

    // The cached digest of an empty sum. A region needs this digest for every round that it missed, and it may have missed
    // many.
    private (int Exponent, Sha256Digest Digest)? _empty;

    // The digest of the last sum sent to the parent run.
    private (RoundNumber Round, int Attempt, Sha256Digest Digest) _handedUp;

    public ISumWork Sum => sums;

    public int Dimension => _model?.Dimension ?? 0;

    public void Open(RoundRecord? last)
    {
        _model = modelAfter(last);
        if (last is not null)
        {
            Keep(last);
        }
    }

    public Sha256Digest StoreModel() => models.Put(_model!);

    /// <summary>
    /// Returns the last round whose sum the region sent to the parent run, including rounds sent by an earlier leader.
    /// </summary>
    public ClosedRound? FindClosed()
    {
        RoundRecord? record = closedRounds.Find(runId);
        IReadOnlyList<SignedReceipt>? receipts = record?.ReceiptsRoot is { } root
            ? receiptStore?.Find(runId, record.Round, root) : null;
        return record is null ? null : new ClosedRound(record, receipts is null ? null : new RoundReceipts(receipts));
    }

    /// <remarks>
    /// Buffer tensors are not summed separately, because a region sends a single integer sum that must cover the whole model.
    /// </remarks>
    public void OpenSum(RoundEffect.OpenSum attempt) => sums.Open(attempt, Dimension, buffers: []);

    public void Notify(RoundEffect.Notice notice)
    {
        switch (notice)
        {
            case RegionEffect.Announce announce: parent.Announce(announce.Examples, announce.Size); break;
            case RegionEffect.DeclineTask decline: parent.Decline(decline.Task, decline.Reason); break;
            default: throw IAggregation.Unknown(notice);
        }
    }

    public RoundInput Perform(RoundEffect.Job job, Func<IClosedSum> total) => job switch
    {
        RegionEffect.TakeModel take => TakeModel(take),
        RegionEffect.HandUp up => new RoundInput.HandedUp(HandUp(up, total())),
        _ => throw IAggregation.Unknown(job),
    };

    /// <summary>Ends the round with the parent run's new model, which is already stored.</summary>
    public CloseResult Close(RoundPlan plan, Func<IClosedSum> total)
    {
        _next = _given.Model;
        if (plan.Slots.Count == 0 && _empty?.Exponent != plan.Scale.Exponent)
        {
            _empty = (plan.Scale.Exponent, total().Digest());
        }

        ModelVector from = plan.Model == _given.Digest ? _given.Model : plan.Model == _before.Digest ? _before.Model : _model!;
        double norm = ReferenceEquals(from, _next) ? 0 : Math.Sqrt(Reductions.ChangeSquared(from.Values, _next.Values));
        Sha256Digest digest = plan.Slots.Count == 0 ? _empty!.Value.Digest
            : (_handedUp.Round, _handedUp.Attempt) == (plan.Round, plan.Attempt) ? _handedUp.Digest
            : total().Digest();
        return new CloseResult(RegionRound.Of(plan).NextModel!.Value, digest, norm, Evaluation: null);
    }

    public void Keep(RoundRecord committed) => models.Keep(committed.NextModel);

    public void Advance(RoundRecord committed) => (_model, _next) = (_next!, null);

    /// <summary>Stores the model for the region's sites.</summary>
    private RoundInput.ModelTaken TakeModel(RegionEffect.TakeModel take)
    {
        models.Put(take.Model);
        (_before, _given) = (_given, (take.Digest, take.Model));
        return new RoundInput.ModelTaken(take.Digest, null);
    }

    private CommitOutcome HandUp(RegionEffect.HandUp up, IClosedSum sum)
    {
        RoundRecord closed = up.Closed.Record with { SumDigest = sum.Digest() };
        if (up.Closed.Receipts is { } receipts)
        {
            receiptStore?.Keep(closed.RunId, closed.Round, receipts.Root, receipts);
        }

        CommitOutcome outcome = closedRounds.Keep(closed);
        if (outcome != CommitOutcome.Committed)
        {
            return outcome;
        }

        _handedUp = (up.Plan.Round, up.Plan.Attempt, closed.SumDigest);
        RegionTask task = RegionRound.Of(up.Plan).Task!;
        RegionShare? share = task.Order is null ? null : new RegionShare(sum.Count, sum.TotalWeight);
        float[] body = share is null ? MeanOf(sum) : RegionBody.Write(sum);
        parent.Answer(task, new LocalUpdate.Ready(body, up.Note with { Body = Sha256Digest.Of(body), Region = share }));
        return outcome;
    }

    /// <summary>
    /// Returns the mean update, which a region sends if the parent run inspects individual updates. The mean's norm is at most
    /// the largest norm among the sites' updates.
    /// </summary>
    private static float[] MeanOf(IClosedSum sum)
    {
        var mean = new float[sum.Dimension];
        Span<double> stretch = stackalloc double[1 << 11];
        for (int at = 0; at < mean.Length; at += stretch.Length)
        {
            Span<double> piece = stretch[..Math.Min(stretch.Length, mean.Length - at)];
            sum.MeanInto(piece, at, sum.TotalWeight);
            TensorPrimitives.ConvertTruncating<double, float>(piece, mean.AsSpan(at));
        }

        return mean;
    }
}
