namespace FedActors.Configuration;

/// <summary>
/// Checks before a training run begins that the privacy it asks for is applied, and that its model will be of use.
/// </summary>
internal static class PrivacyReview
{
    private const string Instead =
        "--epsilon, or person-privacy.epsilon in a run file, protects each person and derives the rest";

    /// <exception cref="HoconException">The run has a privacy budget or a clipping norm, but would add no noise.</exception>
    public static IEnumerable<IneffectiveSetting> Check(ConfigSection root, FederationOptions options)
    {
        if (root.HasValue("privacy.epsilon") && !root.HasValue("privacy.mechanism"))
        {
            throw root.Error(
                "privacy.epsilon", "without privacy.mechanism, the run would not be private. To hide whole sites, set "
                + $"that to central or distributed. {Instead}.");
        }

        const string Example = "training.example-privacy";
        if (root.Section(Example).Value.Fields.Count > 0 && !root.IsStated($"{Example}.noise-multiplier"))
        {
            throw root.Error(
                Example, $"without a noise-multiplier, the run would not be private. Set one, or 0 for no noise. {Instead}.");
        }

        return ListWarnings(root, options);
    }

    private static IEnumerable<IneffectiveSetting> ListWarnings(ConfigSection root, FederationOptions options)
    {
        RunOptions run = options.Run;
        if (run.Privacy is { } privacy
            && privacy.NoiseMultiplier / run.CohortSize is > ClientPrivacy.UsefulNoiseMax and var noise)
        {
            string sites = Figures.Count(run.CohortSize, "site");
            yield return new("privacy.mechanism", root.OriginOf("privacy.mechanism"),
                $"hides whole sites, which suits hundreds of them. With {sites} in a round, the noise on each parameter is "
                + $"{noise:0.##} times the length of a whole update, so the model will learn little or diverge, at any "
                + $"learning rate. {Instead}.");
        }

        bool isPrivate = run is not { Privacy: null, Local.ExamplePrivacy: null };
        if (isPrivate && options is { Data: { Source: DataSource.Declared, Schema.IsScaled: false }, Model.IsKnownToSites: false }
            && root.HasValue("data.schema"))
        {
            yield return new(
                "data.schema", root.OriginOf("data.schema"), "has no mean and deviation for its numbers, so each site "
                + "will use its own, and predict will refuse the model after the budget is spent. State them in the schema. "
                + $"{Instead}, the scales included.");
        }
    }
}
