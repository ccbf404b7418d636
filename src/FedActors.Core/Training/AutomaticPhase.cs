namespace FedActors.Core.Training;

/// <summary>The states of automatic training. They are derived from the records, so a new leader repeats them.</summary>
internal enum AutomaticPhase
{
    /// <summary>The validation loss falls.</summary>
    Improving,

    /// <summary>The loss has stalled, and the run tries lower rates.</summary>
    Settling,

    /// <summary>A site has just joined or returned. The loss may rise while the model adapts, so no stall is counted.</summary>
    CatchingUp,

    /// <summary>A site that validated the best model is absent, so a later model must be clearly better at the others.</summary>
    Protecting,

    /// <summary>The sites train on all their rows without validation, and the rate falls to zero.</summary>
    Annealing,

    /// <summary>The loss has stalled at the lower rates too.</summary>
    Done,
}

/// <summary>Derives the state from a record's decisions, and makes the transitions between states.</summary>
internal static class AutomaticPhases
{
    public const int CatchUpRounds = 15, PlateausMax = 3;

    extension(TrainingControl control)
    {
        public AutomaticPhase PhaseIn(int round) => control switch
        {
            { AnnealsAfter: not null } => AutomaticPhase.Annealing,
            { Plateaus: >= PlateausMax } => AutomaticPhase.Done,
            _ when control.HasRecentJoin(round) => AutomaticPhase.CatchingUp,
            { KeepsModelOfAbsentSite: true } => AutomaticPhase.Protecting,
            { Plateaus: > 0 } => AutomaticPhase.Settling,
            _ => AutomaticPhase.Improving,
        };

        public bool HasRecentJoin(int round) => round - control.JoinedAt <= CatchUpRounds;

        /// <summary>Whether the best model was scored by a site that the pooled loss no longer waits for.</summary>
        public bool KeepsModelOfAbsentSite => control is { Evidence.Winner: { } best, History: { } losses }
            && best.Cohort.Intersect(losses.Absent).Intersect(control.MissingSites)
                .Except(control.Evidence.Latest.SelectMany(score => score.Sites)).Any();

        public bool IsForgetting => control.Evidence?.Finalists is [.., { ForgetsClass: true }];

        /// <summary>Whether the loss has stalled since it last fell, or the run no longer follows it.</summary>
        public bool HasStalled => control.Plateaus > 0 || control.AnnealsAfter is not null;

        /// <summary>The first round that a site has missed since the model of all sites converged; null if none has.</summary>
        public int? LeftWhileAnnealing => control.Missing
            ?.Where(site => site.Since > control.AnnealsAfter && !control.HasRecentJoin(site.Since)).Min(site => (int?)site.Since);

        public TrainingControl Improve(int round) => control with { Plateaus = 0, WaitsSince = round };

        /// <remarks>
        /// Too much decay also raises the validation loss. It therefore grows only while the run still tries lower rates, or
        /// a run with stated rounds would erase its model.
        /// </remarks>
        public TrainingControl Settle(int round, bool overfits) =>
            (control.Plateaus < PlateausMax ? control.HalveRate() : control).CountStall() with
            {
                Decay = Math.Min(64, control.Decay * (overfits && control.Plateaus + 1 < PlateausMax ? 3 : 1)),
                WaitsSince = round,
            };

        /// <summary>The optimum has moved, so the steps may be as long as in a new run.</summary>
        public TrainingControl CatchUp(int round) => control.RestoreRate(round) with { JoinedAt = round, GainLimit = null };

        public TrainingControl Anneal(int round) => control.RestoreRate(round) with { AnnealsAfter = round };

        public TrainingControl CountStall() => control with { Plateaus = Math.Min(PlateausMax, control.Plateaus + 1) };

        public TrainingControl HalveRate() => control with { Rate = Math.Max(control.Rate / 2, 1.0 / 256) };

        private TrainingControl RestoreRate(int round) =>
            control.Improve(round) with { Rate = Math.Min(1, control.Rate * (1 << control.Plateaus)) };
    }
}
