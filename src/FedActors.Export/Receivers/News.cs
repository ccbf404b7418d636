namespace FedActors.Export.Receivers;

/// <summary>What a receiver is told of a run.</summary>
internal abstract record News(ExportedRun Run)
{
    /// <summary>Figures of a round, of the whole run or of one site.</summary>
    /// <param name="Site">The site's name; null for the whole run.</param>
    public sealed record Measured(ExportedRun Run, int Round, string? Site, DateTimeOffset At, IReadOnlyList<Figure> Figures) : News(Run)
    {
        /// <summary>Whether these are the figures of the round's record, which can be read again.</summary>
        public bool IsOfRecord { get; init; }

        /// <summary>Whether they are written even if the receiver has these figures of this round or a later one.</summary>
        public bool Replaces { get; init; }
    }

    /// <summary>The run is over.</summary>
    /// <param name="Model">Digest of the model that it leaves.</param>
    public sealed record Ended(ExportedRun Run, RunOutcome Outcome, string Model, DateTimeOffset At) : News(Run);
}
