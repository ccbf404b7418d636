namespace FedActors.Core.Findings;

// Findings on which sites and classes a model and its score cover.
[JsonDerivedType(typeof(SitesDeparted), "sites-departed")]
internal abstract partial record Finding
{
    /// <summary>Sites that trained the model, but were absent when the run ended.</summary>
    public sealed record SitesDeparted(IReadOnlyList<string> Sites) : Finding
    {
        public override string Describe() => $"the validation loss at the end omits {string.Join(", ", Sites)}.";
    }
}
