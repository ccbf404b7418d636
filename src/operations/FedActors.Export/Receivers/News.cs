namespace FedActors.Export.Receivers;

/// <summary>An item of run data, such as a round's metrics, that is delivered to an export receiver.</summary>
internal abstract record News(ExportedRun Run)
{
    /// <summary>The metrics of one round, for the whole run or for one site.</summary>
    /// <param name="Site">The site's name; null for the whole run.</param>
    public sealed record Measured(ExportedRun Run, int Round, string? Site, DateTimeOffset At, IReadOnlyList<Figure> Figures) : News(Run)
    {
        /// <summary>Whether the metrics come from the round's record and can therefore be re-read from the journal.</summary>
        public bool IsOfRecord { get; init; }

        /// <summary>Whether to write the metrics even if the receiver already has them for this or a later round.</summary>
        public bool Replaces { get; init; }
    }

    /// <summary>The run has ended.</summary>
    /// <param name="Model">The digest of the final model.</param>
    public sealed record Ended(ExportedRun Run, ExportOutcome Outcome, string Model, DateTimeOffset At) : News(Run);
}
