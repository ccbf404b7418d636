using FedActors.Analyses.Results;
using FedActors.Analyses.SiteModels;
using FedActors.Data.Options;
using FedActors.Data.Partitions;
using FedActors.Data.Sources;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Promises.Tests;

/// <summary>What a site's own rows add to the global model. The common check <c>site-model</c> covers the file's uses.</summary>
public sealed class SiteModelTests
{
    private static readonly Job Stays = Job.Regress("Days", ModelType.Auto).With("model.candidates", (string[])["linear"]);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(300, 4, 1)]
    [InlineData(300, 0, -1)]
    [InlineData(40, 4, 1)]
    public void An_unlike_site_comes_close_to_the_truth_and_its_test_rows_alone_give_the_verdict(int rows, int level, int slope)
    {
        SiteModelResult site = Train(Stays, Draw(1, rows, level, slope)).GetSiteModel("own", Token);

        Assert.InRange(Measure(site.Model, Draw(2, 2000, level, slope)), 0.9, 1 + (8.0 / rows) + 0.02);
        string advice = rows > 40 ? "Use the combined model" : "Without scores, no model is recommended";
        Assert.StartsWith(advice, site.Assessment.Method, StringComparison.Ordinal);

        // A site of 40 rows has too few test rows, and only the global model has learnt its other rows.
        Assert.Equal(rows > 40, site.Assessment.Method!.Contains("own model predicts its rows better", StringComparison.Ordinal));
        Assert.Equal(rows > 40, site.Assessment is not { Tables: null, Statistics: null });
    }

    [Fact]
    public void The_recommended_model_is_the_best_in_the_table_or_the_text_says_why_not()
    {
        Site[] sites = [.. Enumerable.Range(0, 12).Select(at => Site.From($"s{at}", Draw(at, 120 + (30 * at), level: at % 2)))];
        RunResult result = Run(Stays, sites);

        ILookup<bool, bool> verdicts = sites.Select(site => result.GetSiteModel(site.Name, Token).Assessment).Select(review =>
        {
            SiteModelKind best = review.Assessment!.Recommended;
            string kind = best is SiteModelKind.Global ? "Federated" : $"{best}";
            double least = ((string[])["Own", "Federated", "Combined"]).Min(each => review.Statistics![$"squaredError{each}"]);
            return (Trails: review.Statistics![$"squaredError{kind}"] > least, review.Method);
        }).ToLookup(site => site.Trails, site => site.Method!.Contains("has a better score", StringComparison.Ordinal));

        Assert.Equal([true], verdicts[true].Distinct());
        Assert.Equal([false], verdicts[false].Distinct());
    }

    [Fact]
    public void A_regression_without_test_rows_recommends_no_model()
    {
        RunResult result = Train(Job.Glm("Days ~ Age", GlmFamily.Gaussian), Draw(1, 300));

        Assert.StartsWith("Without scores, no model is recommended.", result.GetSiteModel("own", Token).Assessment.Method);
    }

    [Fact]
    public void Sites_with_few_cases_stay_close_to_the_global_model_unless_their_rate_differs()
    {
        static Graded[] Inspect(int seed, int rows, double limit = 2.1) =>
            [.. Draw(seed, rows).Select(row => new Graded(row.Age, Math.Abs(row.Age + (row.Dose / 9)) > limit ? "bad" : "good"))];
        Site[] alike = [.. Enumerable.Range(0, 6).Select(at => Site.From($"s{at}", Inspect(at, 200 + (60 * at))))];
        RunResult result = Run(
            Job.Classify("Grade", ModelType.Auto),
            [.. alike, Site.From("large", Inspect(7, 6000)), Site.From("strict", Inspect(8, 300, limit: 1.7))]);

        double Compare(string site, Graded[] fresh)
        {
            double Lose(FederatedModel model) =>
                model.PredictAll(fresh).Zip(fresh, (answer, row) => -Math.Log(answer.Scores[row.Grade == "bad" ? 0 : 1])).Sum();
            return Lose(result.GetSiteModel(site, Token).Recommended) / Lose(result.Model);
        }

        Assert.All(alike, site => Assert.InRange(Compare(site.Name, Inspect(9, 10_000)), 0.9, 1.05));
        Assert.InRange(Compare("strict", Inspect(9, 10_000, limit: 1.7)), 0, 0.8);
    }

    [Fact]
    public void Small_alike_sites_stay_close_to_the_federation()
    {
        Site[] sites = [.. Enumerable.Range(0, 12).Select(at => Site.From($"s{at}", Draw(at, 23 + (5 * at))))];
        RunResult result = Run(Stays, sites);

        Stay[] fresh = Draw(99, 1000);
        double combined = sites.Average(site => Measure(result.GetSiteModel(site.Name, Token).Model, fresh));
        Assert.InRange(combined / Measure(result.Model, fresh), 0.99, 1.01);
    }

    [Theory]
    [InlineData(630, 24, 630, true, 630, 5)]
    [InlineData(90, 1000, 90, true, 90, 5)]
    [InlineData(675, 300, 675, true, 675, 2)]
    [InlineData(4500, 10, 4500, true, 4500, 1)]
    [InlineData(4500, 10, 225, true, 4500, 5)]
    [InlineData(30_000, 10, 30_000, true, 25_000, 1)]
    [InlineData(80_000, 10, 80_000, true, 40_000, 1)]
    [InlineData(80_000, 10, 4000, true, 80_000, 2)]
    [InlineData(225_000, 10, 100_000, false, 56_250, 1)]
    [InlineData(100_000_000, 10, 100_000, true, 100_000, 1)]
    public void The_budget_takes_folds_and_then_rows_but_spares_small_sites_and_rare_outcomes(
        int rows, int cellsPerRow, int people, bool growsTrees, int sample, int folds) =>
        Assert.Equal((sample, folds), new OwnBudget(rows, cellsPerRow, growsTrees).Allot(people));

    [Fact]
    public void A_large_unlike_site_comes_close_to_the_truth_with_a_sample_and_says_so()
    {
        SiteModel site = Build(Save(Train(Stays, Draw(1, 300)).Model), Draw(2, 30_000, level: 4, slope: -1));

        Assert.Contains("To bound the work, the own model learnt from 25", Assert.Single(site.Result.Warnings!));
        Assert.InRange(site.Result.Statistics!["squaredErrorCombined"], 0.9, 1.1);
    }

    [Fact]
    public void Test_labels_do_not_change_the_combined_model()
    {
        Stay[] rows = Draw(1, 300, level: 2);
        byte[] global = Save(Train(Stays, rows).Model);
        bool[] isTest = TestSplit.ByPosition(rows.Length, 0.1, seed: 1);

        SiteModel first = Build(global, rows);
        SiteModel second = Build(global, [.. rows.Select((row, at) => isTest[at] ? row with { Days = -50 } : row)]);

        Assert.Equal(Assert.IsType<byte[]>(first.Combined), second.Combined);
        Assert.True(second.Result.Statistics!["squaredErrorCombined"] > 100 * first.Result.Statistics!["squaredErrorCombined"]);
    }

    [Theory]
    [InlineData(ModelType.Trees, "data.split", "stable")]
    [InlineData(ModelType.Trees, "data.split", "shared")]
    [InlineData(ModelType.Linear, "data.time-column", "Dose")]
    [InlineData(ModelType.Linear, "data.split", "stable")]
    public void A_site_is_assessed_on_the_test_rows_of_its_run(ModelType model, string setting, string value)
    {
        Job job = Job.Regress("Days", model).With(setting, value) with { Rounds = 2 };
        RunResult result = Run(job, Site.From("own", Draw(1, 300)));

        double squaredError = result.GetSiteModel("own", Token).Assessment.Statistics!["squaredErrorFederated"];
        Assert.Equal(result.Scores["rmse"].Value, Math.Sqrt(squaredError), tolerance: 1e-3);
    }

    [Fact]
    public void A_site_is_not_assessed_on_rows_that_a_refit_has_learnt()
    {
        Job job = Job.Regress("Days", ModelType.Trees).With("data.time-column", "Dose") with { Rounds = 2 };

        RunResult result = Run(job, Site.From("own", Draw(1, 300)));

        Assert.Null(result.GetSiteModel("own", Token).Assessment.Statistics);
    }

    [Fact]
    public void One_mistyped_label_does_not_ruin_a_sites_model()
    {
        Stay[] rows = Draw(1, 300);
        rows[0] = rows[0] with { Days = 1e6 };
        Site own = Site.From("own", rows).With("data.csv.confirmed-units", (string[])["Days"]);

        RunResult result = Run(Stays, own, Site.From("other", Draw(77, 900)));

        Assert.InRange(Measure(result.GetSiteModel("own", Token).Model, Draw(2, 1000)), 0.9, 1.1);
    }

    [Fact]
    public void A_site_keeps_a_class_that_it_lacks_or_is_told_why_it_has_the_global_model()
    {
        static Graded[] Grade(int seed, int rows, string kept = "abc") =>
        [
            .. Draw(seed, rows).Select(row => new Graded(row.Days + row.Dose, $"{"abc"[(int)Math.Clamp(row.Days + 1.5, 0, 2)]}"))
                .Where(row => kept.Contains(row.Grade, StringComparison.Ordinal)),
        ];
        RunResult result = Run(
            Job.Classify("Grade", ModelType.Auto).With("model.candidates", (string[])["linear"]), Site.From("all", Grade(1, 900)),
            Site.From("two", Grade(2, 400, "bc")), Site.From("one", Grade(3, 200, "c")), Site.From("few", Grade(4, 15)));

        int Find(FederatedModel model) => model.PredictAll(Grade(5, 900, "a")).Count(answer => answer.Class == "a");
        SiteModelResult lacking = result.GetSiteModel("two", Token);
        Assert.Equal(0, Find(lacking.Own!));
        Assert.InRange((double)Find(lacking.Recommended) / Find(result.Model), 0.9, 1.1);
        Assert.Contains("one class", result.GetSiteModel("one", Token).Reason, StringComparison.Ordinal);
        Assert.Contains("too few training rows", result.GetSiteModel("few", Token).Reason, StringComparison.Ordinal);
        Assert.Same(result.Model, result.GetSiteModel("few", Token).Model);
        Assert.Throws<ArgumentException>(() => result.GetSiteModel("none", Token));
    }

    [Fact]
    public void A_later_model_is_compared_on_rows_that_neither_has_seen_and_drift_is_named()
    {
        Stay[] rows = Draw(1, 400);
        byte[] global = Save(Train(Stays, rows).Model);
        SiteModel first = Build(global, rows);
        bool IsNew(long line) => line > 1 + rows.Length;
        var past = new RowPast(line => IsNew(line) || first.TestLines.Contains(line), IsNew);
        var earlier = new EarlierSiteModel("march", first.Recommended, first.ColumnRecord, _ => past);
        EarlierComparison Compare(Stay[] added) => Build(global, [.. rows, .. added], earlier).Result.Assessment!.Earlier!;

        Assert.All([3, 10, 30, 100, 400], count => Assert.Empty(Compare(Draw(count, count)).DriftedColumns));
        Assert.Equal(["Dose"], Compare([.. Draw(2, 50).Select(row => row with { Dose = row.Dose + 1.5 })]).DriftedColumns);
        Assert.True(Compare(Draw(2, 800, level: 3)) is { Rows: 120, ShouldSwitch: true, DriftedColumns: ["Days"] });

        // A spreadsheet has sorted the label's column alone. The test rows share that damage.
        Stay[] damaged = [.. rows.Zip(rows.Select(row => row.Days).Order(), (row, days) => row with { Days = days })];
        AnalysisResult suspect = Build(global, damaged, earlier).Result;
        Assert.Null(suspect.Assessment!.Earlier!.ShouldSwitch);
        Assert.Contains(suspect.Warnings!, text => text.EndsWith("Check the export before you switch.", StringComparison.Ordinal));

        // Most of a larger share of test rows have trained the earlier model.
        int unseen = TestSplit.ByPosition(400, 0.1, 1).Zip(TestSplit.ByPosition(400, 0.5, 1)).Count(row => row is (true, true));
        byte[] redrawn = Save(Train(Stays.With("data.test-share", 0.5), rows).Model);
        Assert.Equal(unseen, Build(redrawn, rows, earlier, 0.5).Result.Assessment!.Earlier!.Rows);
        EarlierSiteModel forgotten = earlier with { Recall = _ => past with { IsUnseen = _ => false } };
        Assert.Matches("there are 0 rows that neither", Build(redrawn, rows, forgotten, 0.5).Result.Method);

        AnalysisResult Follow(string formula) =>
            Build(Save(Train(Job.Glm(formula, GlmFamily.Gaussian), rows).Model), rows, earlier).Result;
        Assert.Matches("that one predicts \"Days\"", Follow("Dose ~ Age + site").Method);
        Assert.Contains("The columns differ from run march: Dose is no longer read.", Follow("Days ~ Age").Warnings!);
    }

    [Theory]
    [InlineData("model.kind = trees, model.trees.count = 3")]
    [InlineData("model.kind = linear, run { rounds = 2, cohort = 2 }")]
    public void Run_writes_the_same_files_on_any_number_of_threads_and_no_run_takes_them(string model)
    {
        string file = Scratch.CreatePath("run.conf"), folder = Path.GetDirectoryName(file)!;
        File.WriteAllLines($"{folder}/rows.csv",
            Draw(1, 200).Select((row, at) => $"{(at % 2 == 0 ? "a" : "../b")},{row.Age},{row.Days}").Prepend("ward,age,days"));
        File.WriteAllText(file, $$"""
            {{model}}, partition.kind = natural
            data { source = csv, centres = 2, label = days, regression = true, csv { file = rows.csv, key = ward } }
            """);
        Command Start(params string[] more) => Command.Run(["run", file, "--out", Scratch.CreatePath("out"), .. more]);

        Start("--threads", "1", "--site-models", $"{folder}/1").RequireSuccess(Reason.Refused);
        Start("--threads", "3", "--site-models", $"{folder}/3").RequireSuccess(Reason.Refused);

        Assert.Equal(File.ReadAllBytes($"{folder}/1/..%2Fb.safetensors"), File.ReadAllBytes($"{folder}/3/..%2Fb.safetensors"));
        Assert.All(["run.rounds=0", "name=next"], setting => Assert.Matches(
            @"must\s+not\s+leave", Start("--set", $"model.from={folder}/1/a.safetensors", "--set", setting).Errors));
    }

    /// <summary>The best possible RMSE is 1.</summary>
    private static Stay[] Draw(int seed, int rows, int level = 0, int slope = 1)
    {
        Random random = Draws.Start(seed, "stays");
        double Normal() => Math.Round(Enumerable.Range(0, 12).Sum(_ => random.NextDouble()) - 6, 2);
        return [.. Enumerable.Range(0, rows)
            .Select(_ => Normal()).Select(age => new Stay(age, Normal(), level + (slope * age) + Normal()))];
    }

    private static double Measure(FederatedModel model, Stay[] rows) =>
        Math.Sqrt(model.PredictAll(rows).Zip(rows, (answer, row) => Math.Pow(answer.Scores[0] - row.Days, 2)).Average());

    private static RunResult Train(Job job, Stay[] own) => Run(job, Site.From("own", own), Site.From("other", Draw(77, 900)));

    private static RunResult Run(Job job, params Site[] sites) =>
        new LocalFederation(sites) { Logger = NullLogger.Instance }.RunAsync(job, Token).GetAwaiter().GetResult();

    private static byte[] Save(FederatedModel model)
    {
        using var file = new MemoryStream();
        model.Save(file);
        return file.ToArray();
    }

    private static SiteModel Build(byte[] global, Stay[] rows, EarlierSiteModel? earlier = null, double testShare = 0.1)
    {
        string file = Scratch.CreatePath("rows.csv");
        File.WriteAllLines(file, rows.Select(row => $"{row.Age},{row.Dose},{row.Days}").Prepend("Age,Dose,Days"));
        var data = new DataOptions
        {
            Source = DataSource.Csv, Split = SplitKind.Shared, Csv = new() { File = file, TestShare = testShare },
        };
        using var source = Data.Sources.SiteRows.OpenLocalForStudy(data, directory: null, columns: []);
        var builder = new SiteModelBuilder { Earlier = earlier is null ? [] : [earlier] };
        return builder.Build(global, OwnRows.FromRounds("own", source, seed: 1), Token);
    }

    private sealed record Stay(double Age, double Dose, double Days);

    private sealed record Graded(double Marker, string Grade);
}
