namespace FedActors.Core.Regions;

/// <summary>The effects that a <see cref="RegionSchedule"/> requests from its <see cref="RegionAggregation"/>.</summary>
internal static class RegionEffect
{
    /// <summary>Requests that this region's size be reported to the parent run.</summary>
    public sealed record Announce(long Examples, RegionSize Size) : RoundEffect.Notice;

    /// <summary>Notifies the parent run that the region will not deliver a sum for the given task.</summary>
    public sealed record DeclineTask(RegionTask Task, string Reason) : RoundEffect.Notice;

    /// <summary>Sends the just-committed round's sum to the parent run, as the answer to the given task's query.</summary>
    public sealed record AnswerQuery(RegionTask Task) : RoundEffect.Notice;

    /// <summary>
    /// Stores the model that the parent run has sent. The result arrives as <see cref="RoundInput.ModelTaken"/>.
    /// </summary>
    public sealed record TakeModel(Sha256Digest Digest, ModelVector Model) : RoundEffect.Job
    {
        public override RoundInput Failed(string reason, bool mayPass) => new RoundInput.ModelTaken(Digest, reason);
    }

    /// <summary>Sends the region's sum to the parent run. The result arrives as <see cref="RoundInput.HandedUp"/>.</summary>
    /// <param name="Note">The metrics that the sites reported. The digest, count and weight are added later.</param>
    /// <param name="Closed">
    /// The round's record without the digests of its sum and next model. The record is stored before the sum is sent.
    /// </param>
    public sealed record HandUp(RoundPlan Plan, UpdateNote Note, ClosedRound Closed) : RoundEffect.Job
    {
        public override RoundInput Failed(string reason, bool mayPass) =>
            new RoundInput.CloseFailed($"round {Plan.Round} could not be closed: {reason}", mayPass);
    }
}

/// <summary>The parent run's request that this region run a round. A null task and model withdraw the current request.</summary>
/// <param name="Model">The model to start from.</param>
internal sealed record ParentTask(RegionTask? Task, ModelVector? Model) : RunInput;
