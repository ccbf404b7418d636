using FedActors.Analyses.Catalogue;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.Scores;
using FedActors.Analyses.Validation;
using FedActors.Bench.Harness;
using FedActors.Core.Randomness;
using FedActors.Data.Examples;

namespace FedActors.Bench.Analyses;

/// <summary>
/// Counts how often default settings find an effect of a drug that has none, and how often an interval misses the true value.
/// A person's frailty moves all of their outcomes.
/// </summary>
internal static class PlaceboBench
{
    private const int Sites = 3;

    private static readonly string[] Drugs = [.. "abcdefghijkl".Select(letter => $"drug_{letter}")];
    private static readonly string[] Outcomes = ["pressure", "ill", "seizures", "time", "event"];
    private static readonly string[] Names = [.. Drugs, .. Outcomes, "centre", "id"];

    private static readonly Design[] Repeated = [new(People: 180, Visits: 12, Drugs: 12), new(60, 6, 12), new(21, 6, 4)];

    // Fewer draws could not tell 5 % from the marks, so the short form has them all.
    private static readonly int[] Seeds = [.. Enumerable.Range(1, 400)];

    public static void Regressions(BenchReport report)
    {
        foreach (Design design in Repeated)
        {
            Measure(report, design, new("linear", "pressure", "gaussian"));
            Measure(report, design, new("logistic", "ill", "binomial"));
            Measure(report, design, new("Cox", "Surv(time, event)", Family: null));
        }

        Measure(report, new(People: 1500, Visits: 1, Drugs: 12), new("Poisson", "seizures", "poisson"));
        Measure(report, new(People: 150, Visits: 1, Drugs: 4), new("Poisson", "seizures", "poisson"));
    }

    public static void Curves(BenchReport report)
    {
        foreach (Design design in Repeated)
        {
            AnalysisResult[] Fit(params (string, string)[] more) => [.. Seeds.Select(seed => Run(
                "kaplan-meier", Draw(design, seed), [("formula", "Surv(time, event) ~ drug_a"), ("grid", "0.05"), .. more]))];

            // Half of all times are below 1, and none is censored before 2.
            static bool Misses(SurvivalCurve curve) =>
                curve.Points.Last(point => point.Time <= 1) is not { Lower: <= 0.5, Upper: >= 0.5 };
            static double Rejected(AnalysisResult[] fits) => Percent(fits.Select(fit => fit.Statistics!["logRankPValue"] < 0.05));
            static double Missed(AnalysisResult[] fits) => Percent(fits.SelectMany(fit => fit.Curves!).Select(Misses));

            (AnalysisResult[] own, AnalysisResult[] plain) = (Fit(), Fit(("robust", "false")));
            report.Ours($"log-rank test, {design}: placebos with p < 0.05", Rejected(own), "%", atLeast: 3, atMost: 8);
            report.Peer($"log-rank test, {design}: placebos with p < 0.05", Rejected(plain), "%", "robust = false");
            report.Ours($"survival, {design}: intervals that miss", Missed(own), "%");
            report.Peer($"survival, {design}: intervals that miss", Missed(plain), "%", "robust = false");
        }
    }

    /// <summary>Scores one fixed model. Its true scores are those on a very large sample.</summary>
    public static void Validation(BenchReport report)
    {
        (string Name, Func<HeldOutScores, Interval?> Of)[] scores =
            [("AUC", all => all.Auc), ("Brier score", all => all.Brier), ("log loss", all => all.LogLoss)];
        HeldOutScores truth = Score(new(People: 900_000, Visits: 1, Drugs: 0), seed: 0);
        foreach (Design design in Repeated)
        {
            HeldOutScores[] draws = [.. Seeds.Select(seed => Score(design, seed))];
            foreach ((string name, Func<HeldOutScores, Interval?> of) in scores)
            {
                double value = of(truth)!.Estimate;
                report.Ours($"{name}, {design}: intervals that miss",
                    Percent(draws.Select(of).Select(score => !(score?.Lower <= value && value <= score.Upper))), "%");
            }
        }
    }

    private static void Measure(BenchReport report, Design design, Model model)
    {
        string name = $"{model.Name} model, {design}", formula = $"{model.Outcome} ~ {string.Join(" + ", Drugs[..design.Drugs])}";
        (string, string)[] family = model.Family is null ? [] : [("family", model.Family)];
        IEnumerable<TermEstimate> Fit(int seed, params (string, string)[] more) =>
            Run(model.Family is null ? "cox" : "glm", Draw(design, seed), [("formula", formula), .. family, .. more])
                .Terms!.TakeLast(design.Drugs);
        double Rejected(params (string, string)[] more) =>
            Percent(Seeds.SelectMany(seed => Fit(seed, more)).Select(term => term.PValue < 0.05));

        report.Ours($"{name}: placebos with p < 0.05", Rejected(), "%", atLeast: 3, atMost: 8);
        report.Peer($"{name}: placebos with p < 0.05", Rejected(("robust", "false")), "%", "robust = false");

        string fit = $"glm({formula}, {model.Family}, d, control = list(epsilon = 1e-14))";
        string variance = (model.Family, design.Visits) switch
        {
            (null, _) => $"vcov(coxph({formula} + strata(centre), d, cluster = id))",
            (_, 1) => $"vcovHC({fit}, type = 'HC0')",
            _ => $"vcovCL({fit}, cluster = d$id, type = 'HC0')",
        };
        string call = $"tail(sqrt(diag({variance})), {design.Drugs})";
        if (PeerFit.RunR(Names, Draw(design, seed: 1), "sandwich", call) is not { } errors)
        {
            report.Skip($"{name}: errors' largest difference from R", "Rscript with survival and sandwich is not on the PATH");
            return;
        }

        report.Ours($"{name}: errors' largest difference from R",
            1e6 * Fit(seed: 1).Zip(errors, (own, r) => Math.Abs((own.StandardError!.Value / r) - 1)).Max(), "millionths",
            atMost: 100);
    }

    private static double Percent(IEnumerable<bool> trials) => trials.Average(holds => holds ? 100.0 : 0);

    private static Study CreateStudy(IEnumerable<StudyColumn> columns) =>
        new([.. columns], [.. Enumerable.Range(0, Sites).Select(site => $"{site}")]) { IsMasked = true };

    private static AnalysisResult Run(string kind, SiteData[] sites, (string Name, string Value)[] settings)
    {
        Study study = CreateStudy(
            [.. Drugs.Select(drug => new StudyColumn(drug, ["no", "yes"])), .. Outcomes.Select(name => new StudyColumn(name))]);
        var read = new AnalysisSettings(settings.ToDictionary(each => each.Name, IReadOnlyList<string> (each) => [each.Value]));
        return LocalComputation.Run(MethodCatalogue.BuiltIn.Find(kind)!.Create(read, study), sites);
    }

    private static HeldOutScores Score(Design design, int seed)
    {
        var target = new PredictionTarget(PredictionKind.Probability);
        HeldOut Predict(ISiteData site) => site.Cached(target, () => new HeldOut(
            target, [.. site["pressure"].ToArray().Select(pressure => 1 / (1 + Math.Exp((120 - pressure) / 10)))],
            site["ill"].ToArray(), [], new int[site.Rows]) { People = People.Of(site["id"].ToArray()) });
        var scoring = new HeldOutScoring(target, CreateStudy([]), Predict) { IsOfFolds = true };
        return LocalComputation.Run(Computation.Of(scoring, TrainedScoringJson.Default), Draw(design, seed)).Validation![0].All;
    }

    private static SiteData[] Draw(Design design, int seed) => [.. Enumerable.Range(0, Sites).Select(site =>
    {
        var random = new SeededRandom((ulong)seed, 0, site, RandomPurpose.DataGeneration);
        int people = design.People / Sites;
        double[] OfPeople(Func<int, double> draw) =>
            [.. Enumerable.Range(0, people).Select(draw).SelectMany(value => Enumerable.Repeat(value, design.Visits))];
        double[] frailty = OfPeople(_ => random.NextGaussian()), ids = OfPeople(person => (site * people) + person);
        double[] OfRows(Func<double, double> draw) => [.. frailty.Select(own => draw(own + (0.4 * random.NextGaussian())))];

        var columns = Drugs.ToDictionary(drug => drug, _ => OfPeople(_ => random.NextDouble() < 0.5 ? 1 : 0));
        columns["pressure"] = OfRows(state => 120 + (10 * state));
        columns["ill"] = OfRows(state => state + random.NextGaussian() > 0 ? 1 : 0);
        columns["seizures"] = OfRows(_ => Math.Floor(10 * Math.Pow(random.NextGaussian(), 2)));
        columns["time"] = OfRows(state => Math.Min(2, Math.Exp(0.5 * state)));
        columns["event"] = [.. columns["time"].Select(time => time < 2 ? 1.0 : 0)];
        columns["centre"] = OfPeople(_ => site);
        columns["id"] = columns[Study.GroupColumn] = ids;
        return new SiteData(ids.Length, columns) { Site = site, IsMasked = true, Permissions = SitePermissions.TestScores };
    })];

    private sealed record Design(int People, int Visits, int Drugs)
    {
        public override string ToString() =>
            Visits == 1 ? $"{People} overdispersed counts" : $"{People} people x {Visits} visits";
    }

    /// <param name="Family">The family of a glm, or null for a Cox model.</param>
    private sealed record Model(string Name, string Outcome, string? Family);
}
