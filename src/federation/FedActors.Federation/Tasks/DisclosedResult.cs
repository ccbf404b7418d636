namespace FedActors.Federation.Tasks;

/// <param name="found">Each site's evaluation of the exported model, by number; null for a site without test rows.</param>
/// <param name="sites">The sites with their participation, and without scores.</param>
/// <param name="round">The round of the exported model.</param>
internal delegate DisclosedResult ScoreDisclosing(IReadOnlyList<CentreReport?> found, CentresSummary sites, int round);

/// <summary>What a cluster's operator would learn about the exported model.</summary>
/// <param name="Summary">Null if the sites hold no test rows of their own.</param>
/// <param name="Reversed">See <see cref="ModelEvidence.ReversedSites"/>.</param>
internal sealed record DisclosedResult(CentresSummary Sites, ModelSummary? Summary, IReadOnlyList<string> Reversed);
