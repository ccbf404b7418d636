namespace FedActors.Core.Findings;

// Findings that tell the sites to use models of their own.
[JsonDerivedType(typeof(NormalisationMisfit), "normalisation-misfit")]
[JsonDerivedType(typeof(NormalisationFrozen), "normalisation-frozen")]
[JsonDerivedType(typeof(NoGlobalModel), "no-global-model")]
internal partial record Finding
{
    private const string WhereSiteModelsAre =
        "get it with `site results` at a node, `run --site-models`, or GetSiteModel in C#";

    private static IEnumerable<Finding> CheckSiteModels(ModelEvidence evidence)
    {
        if (evidence.PartlyLocalStrategy is { } strategy)
        {
            return [new NoGlobalModel(strategy)];
        }

        FreezingTrial? trial = evidence.Control?.Statistics?.Freezing;
        FreezingTrial? kept = trial?.State == FreezingState.Kept && evidence.ExportedRound > trial.After ? trial : null;
        if (StatisticsPlanner.FindMisfit(evidence.Last) is { } losses)
        {
            return [new NormalisationMisfit(losses.Averaged, losses.Own, kept?.After, evidence.HasOnlyPooledTests)];
        }

        return kept is null ? [] : [new NormalisationFrozen(kept.Before.Averaged, kept.Before.Own, kept.After)];
    }

    /// <summary>The averaged statistics of batch normalisation fit the sites badly.</summary>
    /// <param name="FrozenAfter">The round after which freezing has improved the global model; null if it has not.</param>
    /// <param name="ScoresGlobal">Whether the run's scores are still those of the global model.</param>
    public sealed record NormalisationMisfit(double AveragedLoss, double OwnLoss, int? FrozenAfter, bool ScoresGlobal) : Note
    {
        public override string Describe()
        {
            string frozen = FrozenAfter is { } round ? $", although freezing them after round {round} has helped" : "";
            string scores = ScoresGlobal
                ? "The scores are still the global model's, because the sites have no test rows of their own."
                : "The scores are those of the sites' models.";
            return $"the averaged statistics of batch normalisation fit the sites badly{frozen}: the validation loss is "
                + $"{Figures.Loss(AveragedLoss)} with them, and {Figures.Loss(OwnLoss)} with each site's own. Each site should "
                + $"use its own model, which has the global weights and the site's statistics: {WhereSiteModelsAre}. {scores} "
                + "A site that has not trained adapts the global model to unlabelled examples with AdaptTo in C#, update_bn in "
                + "PyTorch or, for tables and image folders, `fedactors model adapt`.";
        }
    }

    /// <summary>Freezing has made the averaged statistics fit.</summary>
    public sealed record NormalisationFrozen(double AveragedLoss, double OwnLoss, int After) : Note
    {
        public override string Describe() =>
            "the averaged statistics of batch normalisation fitted the sites badly: the validation loss was "
            + $"{Figures.Loss(AveragedLoss)} with them, and {Figures.Loss(OwnLoss)} with each site's own. The run froze them "
            + $"after round {After}, and they now fit. Use the global model, and test it on any new instrument.";
    }

    /// <summary>The strategy keeps some layers at the sites.</summary>
    public sealed record NoGlobalModel(string Strategy) : Note
    {
        public override string Describe() =>
            $"{Strategy} keeps some layers at the sites, so they are untrained in the run's model file. Each site should use "
            + $"its personalised model: {WhereSiteModelsAre}. The scores are those of the sites' models.";
    }
}
