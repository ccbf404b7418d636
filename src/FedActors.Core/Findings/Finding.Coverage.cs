namespace FedActors.Core.Findings;

// Findings on which sites and classes a model and its score cover.
[JsonDerivedType(typeof(SitesDeparted), "sites-departed")]
[JsonDerivedType(typeof(ModelPredatesJoin), "model-predates-join")]
[JsonDerivedType(typeof(ScoreIncomplete), "score-incomplete")]
[JsonDerivedType(typeof(FewRounds), "few-rounds")]
internal abstract partial record Finding
{
    /// <summary>Sites that trained the model, but were absent when the run ended.</summary>
    /// <param name="Since">The first round that they missed.</param>
    public sealed record SitesDeparted(IReadOnlyList<string> Sites, int Since, int ExportedRound) : Finding
    {
        public override string Describe()
        {
            string absence = $"the rounds from {Since} on lack {string.Join(", ", Sites)}.";
            return ExportedRound < Since
                ? $"{absence} No later model proved clearly better, so the model of round {ExportedRound} is exported."
                : $"{absence} The other sites trained the model until round {ExportedRound}, so it may suit them better.";
        }
    }

    /// <summary>No model beat the best one after a site had joined or returned.</summary>
    public sealed record ModelPredatesJoin(int JoinedRound, int ExportedRound) : Finding
    {
        public override string Describe() =>
            $"a site joined or caught up in round {JoinedRound}, but the earlier model of round {ExportedRound} stayed the best. "
            + "To train with all sites from the start, repeat the run while they are connected.";
    }

    /// <summary>Sites and classes on whose rows the model was not scored. It does not say which site holds a class.</summary>
    public sealed record ScoreIncomplete(IReadOnlyList<string> Sites, IReadOnlyList<string> Classes) : Finding
    {
        public override string Describe()
        {
            string sites = $"omits the test rows of {string.Join(", ", Sites)}";
            string classes = $"does not cover the {(Classes.Count == 1 ? "class" : "classes")} {string.Join(", ", Classes)}";
            string gaps = (Sites, Classes) switch
            {
                (_, []) => sites,
                ([], _) => classes,
                _ => $"{sites}, and {classes}",
            };
            return $"the score {gaps}. The model can be better or worse on such rows.";
        }
    }

    /// <summary>The stated rounds were too few for the method that automatic training prefers.</summary>
    public sealed record FewRounds(int Rounds, int RoundsMin) : Finding
    {
        public override string Describe() =>
            $"with run.rounds = {Rounds}, each site had to train further on its own in a round, which can neglect small or "
            + $"unlike sites. Remove run.rounds, or state at least {RoundsMin}.";
    }
}
