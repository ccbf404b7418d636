namespace FedActors.Core.Findings;

// Findings on sites whose trainer or data is probably faulty.
[JsonDerivedType(typeof(FaultyUpdates), "faulty-updates")]
[JsonDerivedType(typeof(ReversedLabel), "reversed-label")]
[JsonDerivedType(typeof(OtherUnits), "other-units")]
internal abstract partial record Finding
{
    /// <summary>A site whose node has held back its trainer's updates.</summary>
    public sealed record FaultyUpdates(string Site, int Updates, int FirstRound) : Finding
    {
        public override string Describe() =>
            $"the trainer of {Site} is probably broken: from round {FirstRound} on, {Updates} of its updates were far larger "
            + "than the other sites' and did not fit its own rows. They were held back, so the model may lack what only that site "
            + "knows. Check its training code, learning rate and hardware, and start the run again.";
    }

    /// <summary>A site at which the model predicts the opposite of the label.</summary>
    public sealed record ReversedLabel(string Site) : Finding
    {
        public override string Describe() =>
            $"the label may be reversed at {Site}: the model is clearly worse than guessing there. Check that all sites code "
            + "the label in the same way, correct the table, and start the run again.";
    }

    /// <summary>A numeric column or label whose values at some sites have another order of magnitude.</summary>
    public sealed record OtherUnits(string Column, bool IsLabel, IReadOnlyList<string> Sites, bool IsLarger) : Finding
    {
        public override string Describe() =>
            $"{(IsLabel ? "the label" : "column")} \"{Column}\" has far {(IsLarger ? "larger" : "smaller")} values at "
            + $"{string.Join(", ", Sites)} than elsewhere. If a site uses another unit, convert the values in its table, and "
            + "start the run again.";
    }
}
