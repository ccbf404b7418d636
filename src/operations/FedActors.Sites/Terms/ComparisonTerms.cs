namespace FedActors.Sites.Terms;

/// <summary>What a site must remember, beside the <see cref="ModelRecord"/>, to train a run's network alone later.</summary>
/// <param name="Part">See <see cref="NodeTask.Part"/>.</param>
/// <param name="Seed">The run's random seed.</param>
/// <param name="Examples">Identifies the site's training and test examples.</param>
internal sealed record ComparisonTerms(ModelTerms Model, int Part, ulong Seed, ulong Examples)
{
    public string? Site { get; init; }

    public Schema? Schema { get; init; }

    public ClassWeights? ClassWeights { get; init; }
}
