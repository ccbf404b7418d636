using FedActors.Analyses.SavedModels.Blended;

namespace FedActors.Analyses.SiteModels;

/// <summary>Answers "Was it worth joining?": scores the own, the global and the combined model, and recommends one.</summary>
internal sealed class JoiningReview(ModelRows rows, RowSplit split, OwnFit own, Blend blend)
{
    public const int PeopleMin = 10;

    // With fewer people, or a fifth as many cases, an interval of skewed losses is too unreliable to overrule the blend.
    private const int DecidingPeopleMin = 30;

    // Nearly equal models differ clearly by trifles, so the squared error must also fall by this share.
    private const double GainMin = 0.05;

    private const string Unscored = "Without scores, no model is recommended. The site's model file is the combined model.";

    private readonly int _classes = rows.Model.Schema.Label.Classes.Count;

    /// <summary>Whether the run has monotone constraints, which only the global model keeps.</summary>
    public bool IsConstrained { get; init; }

    public static AnalysisResult RecommendGlobal(string reason) =>
        Create(new(SiteModelKind.Global) { Reason = reason }, $"There is no combined model: {reason.TrimEnd('.')}.");

    public TableModel Load(SiteModelKind kind) => kind switch
    {
        SiteModelKind.Combined => BlendedModels.Join(rows.Model, own.File, blend),
        SiteModelKind.Own => BlendedModels.Join(rows.Model, own.File, Blend.Alone),
        _ => rows.Model,
    };

    public AnalysisResult Assess()
    {
        Trial? tested = PredictTestRows();
        (SiteModelKind best, string why) = Recommend(tested);
        string?[] sentences = [why, tested is null ? null : ExplainLead(tested, best), DescribeGlobal(tested)];
        AnalysisResult result = Create(new(best), string.Join(' ', sentences.OfType<string>()));
        result = result with
        {
            Method = tested is null && best == SiteModelKind.Combined ? Unscored : result.Method,
            Warnings = [.. ListWarnings(tested)],
        };
        if (tested is null)
        {
            return result;
        }

        Dictionary<string, double> statistics = OwnModelComparison.ListStatistics(tested.GlobalAgainstOwn, tested.Own.Rows);
        List<IReadOnlyList<string>> lines = [];
        foreach (PairedScore score in tested.Pair(tested.Combined, tested.Own))
        {
            statistics[$"{score.Key}Combined"] = score.First;
            double[] values = [score.Second, statistics[$"{score.Key}Federated"], score.First];
            lines.Add([score.Label, .. values.Select(ScoreIntervals.Text), ScoreIntervals.Text(score.Difference)]);
        }

        string[] header = ["Score", "Own", "Global", "Combined", "Combined - own (95 % CI)"];
        return result with { Statistics = statistics, Tables = [new($"On {tested.Own.Rows} held-out rows", header, lines)] };
    }

    private static AnalysisResult Create(SiteAssessment assessment, string why) => new("Was it worth joining?")
    {
        Name = TestComparison.Name, Kind = OwnModelComparison.Kind, Assessment = assessment,
        Method = $"Use the {$"{assessment.Recommended}".ToLowerInvariant()} model. {why}",
    };

    private static string? DescribeGlobal(Trial? tested) => tested?.GlobalAgainstOwn[^1].Sign switch
    {
        > 0 => "The global model predicts this site's rows better than the site's own model.",
        < 0 => "This site's own model predicts its rows better than the global model.",
        _ => null,
    };

    /// <summary>Says why the recommended model is not the best in every row of the table. Returns null if it is.</summary>
    private string? ExplainLead(Trial tested, SiteModelKind best)
    {
        HeldOut[] others = [.. Enumerable.Except([tested.Own, tested.Global, tested.Combined], [tested.Find(best)])];
        if (IsConstrained || !others.SelectMany(other => tested.Pair(other, tested.Find(best))).Any(score => score.IsFirstAhead))
        {
            return null;
        }

        bool lacksClasses = own.Classes.Length < _classes && tested.Beats(tested.Own, tested.Find(best));
        string reason = (lacksClasses, IsDecisive()) switch
        {
            (true, _) => "the own model does not know all classes",
            (_, false) => "the rows are too few to decide",
            _ => $"its squared error is not clearly lower by at least {100 * GainMin:0} %",
        };
        return $"Another model has a better score on the test rows, but {reason}.";
    }

    private bool IsDecisive() => CaseCount.Count(rows, split, split.Test).EffectivePeople >= DecidingPeopleMin;

    private (SiteModelKind Best, string Why) Recommend(Trial? tested)
    {
        const string Wins = "It is clearly better than the combined model on this site's test rows.";
        if (IsConstrained)
        {
            return (SiteModelKind.Global, "It is the only one that keeps the run's monotone constraints.");
        }

        if (tested is not null && IsDecisive())
        {
            bool ownWins = own.Classes.Length == _classes && tested.Beats(tested.Own, tested.Combined);
            if (tested.Beats(tested.Global, tested.Combined) && !(ownWins && tested.Beats(tested.Own, tested.Global)))
            {
                return (SiteModelKind.Global, Wins);
            }

            if (ownWins)
            {
                return (SiteModelKind.Own, Wins);
            }
        }

        return (SiteModelKind.Combined,
            $"It gives the global model a weight of {100 * blend.GlobalWeight:0} %, after shifting it to this site's level.");
    }

    private IEnumerable<string> ListWarnings(Trial? tested)
    {
        if (tested is null)
        {
            yield return $"This site has {(split.Test is [] ? "no" : "too few")} test rows, so there are no scores. To check a "
                + "model, give `fedactors predict` new rows with their labels.";
        }

        if (own.Classes.Length < _classes)
        {
            yield return $"The own model knows only {own.Classes.Length} of the {_classes} classes, which is an easier task. The "
                + "combined model takes the others from the global model.";
        }

        if (own.IsSampled)
        {
            yield return $"To bound the work, the own model learnt from {own.Rows.Length} of {split.Training.Length} rows.";
        }
    }

    private Trial? PredictTestRows()
    {
        // Without rows of a second class, the model that never predicts one would win with a narrow interval.
        int seen = split.Test.GroupBy(row => rows.Outcomes[row]).Count(same => split.CountPeople(same) > 1);
        if (split.CountPeople(split.Test) < PeopleMin || (_classes > 0 && seen < 2))
        {
            return null;
        }

        HeldOut Predict(SiteModelKind kind) => rows.Predict(Load(kind), split.Test);
        return new(
            Predict(SiteModelKind.Own), Predict(SiteModelKind.Global), Predict(SiteModelKind.Combined),
            split.NumberPeople(split.Test));
    }

    /// <summary>The three models' predictions for the same rows.</summary>
    private sealed record Trial(HeldOut Own, HeldOut Global, HeldOut Combined, int[] People)
    {
        public PairedScore[] GlobalAgainstOwn => field ??= Pair(Global, Own);

        public PairedScore[] Pair(HeldOut first, HeldOut second) => OwnModelComparison.Pair(first, second, People);

        public HeldOut Find(SiteModelKind kind) => kind switch
        {
            SiteModelKind.Own => Own,
            SiteModelKind.Global => Global,
            _ => Combined,
        };

        public bool Beats(HeldOut first, HeldOut second) =>
            Pair(first, second)[^1] is { Sign: > 0 } error && error.First < (1 - GainMin) * error.Second;
    }
}
