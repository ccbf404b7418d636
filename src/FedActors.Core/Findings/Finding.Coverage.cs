namespace FedActors.Core.Findings;

// Findings on which sites and classes a model and its score cover.
[JsonDerivedType(typeof(SitesDeparted), "sites-departed")]
[JsonDerivedType(typeof(BeganWithout), "began-without")]
[JsonDerivedType(typeof(NodeFailed), "node-failed")]
[JsonDerivedType(typeof(ModelPredatesJoin), "model-predates-join")]
[JsonDerivedType(typeof(ScoreIncomplete), "score-incomplete")]
[JsonDerivedType(typeof(SitesLost), "sites-lost")]
[JsonDerivedType(typeof(RareClass), "rare-class")]
[JsonDerivedType(typeof(ScarceClass), "scarce-class")]
[JsonDerivedType(typeof(FewRounds), "few-rounds")]
internal partial record Finding
{
    private static IEnumerable<Finding> CheckCoverage(ModelEvidence evidence) =>
    [
        .. SitesDeparted.Find(evidence),
        .. ModelPredatesJoin.Find(evidence),
        .. SitesLost.Find(evidence),
        .. FewRounds.Find(evidence),
        .. ScoreIncomplete.Find(evidence),
    ];

    /// <summary>Sites that trained the model, but were absent when the run ended.</summary>
    /// <param name="Since">The first round that they missed.</param>
    public sealed record SitesDeparted(IReadOnlyList<string> Sites, int Since, int ExportedRound) : Note
    {
        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence.Control is null)
            {
                yield break;
            }

            foreach (IGrouping<int, MissingSite> together in evidence.ListDeparted().GroupBy(site => site.Since))
            {
                string[] names = [.. together.Select(site => evidence.NameSite(site.Site))];
                yield return new SitesDeparted(names, Since: together.Key, evidence.ExportedRound);
            }
        }

        public override string Describe()
        {
            string absence = $"the rounds from {Since} on lack {string.Join(", ", Sites)}.";
            return ExportedRound < Since
                ? $"{absence} No later model proved clearly better, so the model of round {ExportedRound} is exported."
                : $"{absence} The other sites trained the model until round {ExportedRound}, so it may suit them better.";
        }
    }

    /// <summary>Sites that had left when a study's fit began again.</summary>
    public sealed record SitesLost(IReadOnlyList<string> Sites) : Note
    {
        public static IEnumerable<Finding> Find(ModelEvidence evidence) =>
            evidence.LostSites is [] ? [] : [new SitesLost(evidence.LostSites)];

        public override string Describe() =>
            $"the fit began again when its sites changed, so the model has learnt nothing from {string.Join(", ", Sites)}. "
            + "To include all sites, repeat the run while they are connected.";
    }

    /// <summary>The run has begun with its quorum, after its first wait or because the other sites' nodes had failed.</summary>
    /// <param name="Sites">The missing sites, as far as their names are known.</param>
    public sealed record BeganWithout(IReadOnlyList<string> Sites) : Note
    {
        public override string Describe() =>
            $"the run began without {(Sites is [] ? "some of the expected sites" : string.Join(", ", Sites))}, because "
            + "a run waits no longer than run.wait-max, and not for a node that has failed. The model may suit a missing site "
            + "less. To insist on all sites, set run.members-min.";
    }

    /// <summary>A site's node has left the run once or more, because it was unable to do its work.</summary>
    public sealed record NodeFailed(string Site, NodeFailure Cause) : Note
    {
        public override string Describe() =>
            $"the run missed {Site} for some or all of its time, because {Cause.Describe()}. That node's log has the details.";
    }

    /// <summary>No model beat the best one after a site had joined or returned.</summary>
    public sealed record ModelPredatesJoin(int JoinedRound, int ExportedRound) : Note
    {
        /// <summary>The sites that trained only after the exported model; null if there are none, or they are unknown.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public IReadOnlyList<string>? Sites { get; init; }

        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence.Control is not { JoinedAt: { } joined } control || evidence.ExportedRound >= joined)
            {
                return [];
            }

            string[] later = [.. control.Seen.Except(evidence.ListFitted() ?? control.Seen).Select(evidence.NameSite)];
            return [new ModelPredatesJoin(joined, evidence.ExportedRound) { Sites = later is [] ? null : later }];
        }

        public override string Describe()
        {
            string cause = Sites is null ? $"a site joined or caught up in round {JoinedRound}, but"
                : $"the model has learnt nothing from {string.Join(", ", Sites)}, because";
            return $"{cause} the earlier model of round {ExportedRound} stayed the best. "
                + "To train with all sites from the start, repeat the run while they are connected.";
        }
    }

    /// <summary>Sites and classes on whose rows the model was not scored. It does not say which site holds a class.</summary>
    public sealed record ScoreIncomplete(IReadOnlyList<string> Sites, IReadOnlyList<string> Classes) : Note
    {
        /// <summary>A cluster's score comes from the sites that are present at the end.</summary>
        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence.UnscoredSites is not [])
            {
                yield return new ScoreIncomplete(evidence.UnscoredSites, Classes: []);
            }

            int? omittedCount = evidence.Sites.TookPart - evidence.Sites.MetricsCentres;
            if (evidence.Last is not { } last || omittedCount is null or <= 0)
            {
                yield break;
            }

            string[] sites = ListOmittedSites(evidence.Sites, last);
            if (sites.Length > omittedCount || sites.Length > evidence.Summary?.SitesInRun - evidence.Summary?.Sites)
            {
                // Some of these sites have been scored after all, and it is unknown which.
                sites = [];
            }

            IEnumerable<int> classes = ListUnscoredClasses(evidence.Sites, last);
            if (sites.Length > 0)
            {
                // Beside an absent site's name, a class shows its holder. Only a site that has listed its classes allows that.
                classes = classes.Intersect(last.Control?.Classes ?? []);
            }

            string[] labels = [.. classes.Select(label => evidence.Classes?.ElementAtOrDefault(label) ?? $"{label}")];
            if (sites.Length + labels.Length > 0)
            {
                yield return new ScoreIncomplete(sites, labels);
            }
        }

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

        private static string[] ListOmittedSites(CentresSummary scores, RoundRecord last)
        {
            IEnumerable<CentreRow> trainers = scores.Rows.Where(site => site.Counted > 0);
            if (scores.MetricsSites is { } scored)
            {
                // A site that withholds only its counts by class is still in the pooled accuracy.
                bool GaveAccuracy(CentreRow site) =>
                    site is { Accuracy: not null, TestRows: > 0 } && site.Round == scores.ExportedRound;
                return [.. trainers.Where(site => !GaveAccuracy(site)).Select(site => site.Name!).Except(scored)];
            }

            // A masked total does not list its sites, but it lacks those that have left.
            return [.. trainers.Where(site => !last.Cohort.Contains(new ClientId(site.Centre))).Select(site => site.Name!)];
        }

        private static IEnumerable<int> ListUnscoredClasses(CentresSummary scores, RoundRecord last)
        {
            if (scores.Metrics?.Classes is { } classes)
            {
                return classes.Where(each => each.Examples == 0).Select(each => each.Class);
            }

            return last.Control?.Protection?.Classes ?? [];
        }
    }

    /// <summary>It is raised when the sites agree on their classes.</summary>
    /// <param name="Declaration">The setting that lists the label's classes.</param>
    public sealed record RareClass(string Label, int CellMin, string Declaration) : Note
    {
        public override string Describe() =>
            $"a class of \"{Label}\" has fewer than {CellMin} people at every site, so no site may name it "
            + "(node.policy.cell-min). Its rows are left out, and the model never predicts it. To keep them, list all classes in "
            + $"the run file: {Declaration}.";
    }

    /// <summary>It is raised when a run has counted its classes.</summary>
    /// <param name="Class">Null if the model does not name the class.</param>
    public sealed record ScarceClass(
        string Label, [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Class, int CellMin) : Note
    {
        public override string Describe() => (Class is null ? "a class" : $"the class \"{Class}\"")
            + $" of \"{Label}\" has fewer than {CellMin} people to train on at all sites together "
            + "(node.policy.cell-min), and a model of it would describe them. Its rows are left out of training and of the "
            + "scores, and the model never predicts it. Merge it with another class, or add rows or sites.";
    }

    /// <summary>The stated rounds were too few for the method that automatic training prefers.</summary>
    public sealed record FewRounds(int Rounds, int RoundsMin) : Note
    {
        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence is not { Run: { } run, Control: { Seen.Count: > 1 } control, Last: { } last })
            {
                yield break;
            }

            if (new AutomaticRound(run, control, last.Round.Value).RoundsNeeded is { } needed)
            {
                yield return new FewRounds(run.RoundsMax, needed);
            }
        }

        public override string Describe() =>
            $"with run.rounds = {Rounds}, each site had to train further on its own in a round, which can neglect small or "
            + $"unlike sites. Remove run.rounds, or state at least {RoundsMin}.";
    }
}
