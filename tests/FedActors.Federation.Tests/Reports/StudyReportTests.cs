using System.Globalization;
using System.Text.RegularExpressions;
using Contracts;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.StudyResults;
using FedActors.Reports.Tabular.Charts;
using FedActors.Reports.Tabular.Results;
using FedActors.Reports.Tabular.Studies;

namespace FedActors.Federation.Tests.Reports;

public sealed class StudyReportTests
{
    private static readonly StudyFacts OnCluster = new("heart", StudyHost.Cluster);

    private static readonly AnalysisResult Odds = new("Logistic regression")
    {
        Name = "risk",
        RatioName = "odds ratio",
        References = new Dictionary<string, string> { ["sex"] = "female" },
        Terms =
        [
            new("(Intercept)", -1.2, 0.5),
            new("sexmale", 0.6931471805599453, 0.25) { Label = "sex: male vs female", Ratio = new(2, 1.2, 3.3), PValue = 0.0056 },
            new("year", null, null) { Note = "collinear" },
            new("rare", 18.5, null) { Note = "separation" },
        ],
    };

    [Theory]
    [InlineData(3.6693, 2.2479, 5.9894, "3.67 (2.25 to 5.99)")]
    [InlineData(1.00212, 1.00031, 1.00394, "1.0021 (1.0003 to 1.0039)")]
    [InlineData(0.0123, 0.00041, 0.37, "0.012 (0.00041 to 0.37)")]
    [InlineData(250.4, 12.34, 5081.2, "250 (12 to 5081)")]
    [InlineData(3e11, 1e-9, double.PositiveInfinity, "3.00e11 (1.00e-9 to ∞)")]
    public void A_ratio_has_the_digits_that_its_interval_needs(double estimate, double lower, double upper, string shown) =>
        Assert.Equal(shown, StudyNumbers.WithInterval(new Interval(estimate, lower, upper), isRatio: true));

    [Theory]
    [InlineData(1e-30, "<0.001")]
    [InlineData(0.0492, "0.049")]
    [InlineData(0.456, "0.46")]
    [InlineData(0.999, ">0.99")]
    public void A_p_value_is_never_shown_as_zero_or_one(double p, string shown) => Assert.Equal(shown, StudyNumbers.PValue(p));

    [Theory]
    [InlineData("logRankPValue", "Log-rank p-value")]
    [InlineData("aic", "AIC")]
    [InlineData("adjustedRSquared", "Adjusted R²")]
    [InlineData("withinClusterSquares", "Within cluster squares")]
    public void Statistics_are_named_in_words(string key, string name) => Assert.Equal(name, StudyNumbers.StatisticName(key));

    [Fact]
    public void Reference_levels_and_terms_without_an_estimate_are_shown_as_such()
    {
        string text = Words(Page(Result(Odds)));
        Assert.Contains("sex female Reference male 2.00 (1.20 to 3.30) 0.693 (0.250) 0.006", text);
        Assert.Contains("year Dropped (collinear) – – rare Not estimable (separation) – –", text);
        Assert.Contains("Intercept (SE): −1.200 (0.500).", text);
    }

    [Fact]
    public void Reciprocal_ratios_are_equally_far_from_one_and_an_endless_interval_ends_in_an_arrow()
    {
        Interval[] ratios = [new(0.25), new(1), new(4), new(5, 0, double.PositiveInfinity)];
        ForestPlot plot = ForestPlot.Ratios(ratios);
        double[] at = [.. ratios.Select(ratio =>
            double.Parse(Regex.Match(plot.Strip(ratio), "cx=\"([^%]*)").Groups[1].Value, CultureInfo.InvariantCulture))];
        Assert.True(at[0] < at[1]);
        Assert.Equal(at[1] - at[0], at[2] - at[1], 0.02);
        Assert.Equal(2, Regex.Count(plot.Strip(ratios[3]), "<path"));
        Assert.DoesNotMatch("NaN|Infinity", plot.Strip(ratios[3]) + plot.Scale());
    }

    [Fact]
    public void Many_survival_curves_are_divided_into_panels_with_their_numbers_at_risk()
    {
        SurvivalCurve[] curves = [.. Enumerable.Range(0, 8).Select(group =>
            new SurvivalCurve($"arm {group}", 40, 20, [new(30, 0.5, null, null)]) { AtRisk = [new(0, 40), new(30, null)] })];
        string page = Page(Result(new AnalysisResult("Survival") { Curves = curves }));
        Assert.Equal(2, Regex.Count(page, "Number at risk"));
        Assert.Contains("arm 7 40 – Figure 2.", Words(page));
    }

    [Fact]
    public void The_description_of_the_participants_is_Table_1_wherever_the_run_lists_it()
    {
        var described = new AnalysisResult("Baseline") { Summaries = [], Tables = [new("By outcome", ["", "All"], [["age", "53"]])] };
        Assert.Contains("Table 1. By outcome", Words(Page(Result(Odds, described))));
        Assert.Equal(",All\nage,53\n", Files(Result(Odds, described))["table-1.csv"]);
    }

    [Fact]
    public void A_wide_table_continues_in_blocks_and_stays_whole_in_its_file()
    {
        string[] cells = ["age", .. Enumerable.Range(1, 7).Select(column => $"c{column}")];
        Dictionary<string, string> files = Files(Result(new AnalysisResult("Own") { Tables = [new("Wide", cells, [cells])] }));
        Assert.Contains("Wide age c1 c2 c3 c4 age c1 c2 c3 c4 age c5 c6 c7 age c5 c6 c7 Results", Words(files["index.html"]));
        Assert.EndsWith($"\n{string.Join(',', cells)}\n", files["table-1.csv"]);
    }

    [Fact]
    public void Protections_are_claimed_only_if_the_run_had_them()
    {
        string[] claims = ["stayed at their sites", "saw only totals", "5 rows", "sites permitted", "signatures for 12 answers"];
        StudyResult plain = Result(Odds), masked = plain with { Study = plain.Study with { IsMasked = true, CellMin = 5 } };
        StudyFacts all = OnCluster with { Permissions = SitePermissions.EventTimes, Receipts = 12 };
        Assert.Equal(claims, claims.Where(Page(masked, all).Contains));
        Assert.Equal(claims[..1], claims.Where(Page(plain).Contains));
        Assert.DoesNotContain(claims[..2], Page(masked, OnCluster with { Host = StudyHost.Process }).Contains);
    }

    [Fact]
    public void A_withheld_count_cannot_be_recovered_from_the_flow_diagram() => Assert.Contains(
        "Rows at 2 sites number withheld Excluded as incomplete number withheld",
        Words(Page(Result(Odds) with { Participants = new(740, null) })));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Held_back_rows_are_stated_in_the_first_line_the_json_and_the_methods(bool holdsBack)
    {
        var site = new SiteParticipants("a", 95, 0) { HoldsBack = holdsBack, HeldBackMax = holdsBack ? 4 : null };
        StudyResult result = Result(Odds) with { Participants = new(95, 0) { Sites = [site] } };

        Assert.All([StudyText.Lines(result).First(), StudyProse.Methods(result, OnCluster), Page(result).Split("<h2")[0]],
            text => Assert.Equal(holdsBack, text.Contains("the sites held back at most 4 rows", StringComparison.Ordinal)));
        Assert.Equal(holdsBack ? 4 : null, (long?)StudyJson.ToObject(result)["participants"]!["heldBackMax"]);
        Assert.Equal(holdsBack, (bool?)StudyJson.ToObject(result)["participants"]!["holdsBack"] ?? false);
    }

    [Fact]
    public void Users_text_stays_text_and_numbers_keep_all_digits()
    {
        const string Odd = "=1+\"<script>";
        var own = new AnalysisResult(Odd)
        {
            Name = Odd, Formula = Odd, Method = Odd, Warnings = [Odd], Terms = [new(Odd, 1, 1)],
            Statistics = new Dictionary<string, double> { [Odd] = 1 }, Tables = [new(Odd, [Odd], [[Odd, Odd]]) { Note = Odd }],
            Curves = [new(Odd, 1, 1, [])], Validation = [new(Odd, new(null, 9) { Rmse = new(1) }) { Sites = [new(Odd, 9) { Rmse = new(1) }] }],
        };
        Dictionary<string, string> files = Files(Result(own, Odds), new StudyFacts(Odd, StudyHost.Cluster) { Purpose = Odd });
        Assert.DoesNotContain("<script", files["index.html"]);
        Assert.All(files.Where(file => file.Key.EndsWith(".csv")), file => Assert.DoesNotMatch("(?m)(^|,)\"?=", file.Value));
        Assert.Contains("\nrisk,sexmale,sex: male vs female,0.6931471805599453,0.25,", files["coefficients.csv"]);
    }

    [Fact]
    public void A_report_replaces_an_earlier_one_but_never_a_users_file_of_the_same_name()
    {
        using var directory = new TemporaryDirectory();
        string report = Path.Combine(directory.Path, "report"), data = Directory.CreateDirectory($"{report}-not").FullName;
        StudyReport.Write(report, Result(Odds), OnCluster);
        StudyReport.Write(report, Result(new AnalysisResult("Nothing")), OnCluster);
        Assert.Equal(["index.html", "participants.csv", "summary.json"], Directory.GetFiles(report).Select(Path.GetFileName).Order());

        File.WriteAllText(Path.Combine(data, "survival.csv"), "mine");
        Assert.Throws<IOException>(() => StudyReport.Write(data, Result(Odds), OnCluster));
        Assert.Equal("mine", File.ReadAllText(Assert.Single(Directory.GetFiles(data))));
    }

    private static StudyResult Result(params AnalysisResult[] analyses) => new(new Study([], ["a", "b"]), new(740, 180), analyses);

    private static Dictionary<string, string> Files(StudyResult result, StudyFacts? facts = null) =>
        StudyReport.Files(result, facts ?? OnCluster).ToDictionary();

    private static string Page(StudyResult result, StudyFacts? facts = null) => Files(result, facts)["index.html"];

    private static string Words(string page) => Regex.Replace(page, @"(<[^>]*>|\s)+", " ");
}
