using FedActors.Analyses.Features;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Core;
using FedActors.Core.Findings;
using FedActors.Learning.Predictions;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class ForecastTests
{
    private const string Series = "data { regression = true, time-column = time }", Week = $"{Series}, model.horizon = 7d";
    private const int Weeks = 7;

    private static readonly ContestTrial Roads =
        new($"{Week}, model.candidates = [linear]", AtSites(site => ToTable(CountHours(site, Weeks))));
    private static readonly Lazy<ContestTrial.Trained> Usual = new(Roads.Run);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Next_week_is_forecast_from_recent_rows_better_than_by_repeating_the_last(int site)
    {
        string[] rows = CountHours(site, Weeks + 1);
        double[] truth = ReadLabels(ToTable(rows));

        Prediction[] answers = Usual.Value.Predict(ToTable(rows[..^168]));

        Assert.Equal(rows.Length, answers.Length);
        Assert.Equal(rows[^1][..16], answers[^1].Kept.Single());
        Assert.InRange(
            Rmse(answers[^168..].Select(row => row.Scores[0]), truth[^168..]) / Rmse(truth[^336..^168], truth[^168..]), 0.6, 0.9);
        Assert.StartsWith("too little history", answers[334].Problem);
        Assert.Null(answers[335].Problem);
    }

    [Fact]
    public void Rows_without_a_label_are_forecast_in_place()
    {
        string[] rows = CountHours(2, Weeks + 1);

        Prediction[] inPlace = Usual.Value.Predict(ToTable([.. rows[..^168], .. rows[^168..].Select(row => row[..17])]));

        Assert.Equal(Usual.Value.Predict(ToTable(rows[..^168])).Select(row => row.Scores), inPlace.Select(row => row.Scores));
    }

    [Fact]
    public void A_forecast_ends_one_horizon_after_the_last_label()
    {
        string[] rows = CountHours(2, Weeks + 2);

        Prediction[] ofLateReading = Usual.Value.Predict(ToTable([.. rows[..^337], rows[^337][..17]]));
        Prediction[] ofTwoWeeks = Usual.Value.Predict(ToTable([.. rows[..^336], .. rows[^336..].Select(row => row[..17])]));

        Assert.Equal((rows[^170][..16], null), (ofLateReading[^1].Kept[0], ofLateReading[^1].Problem));
        Assert.Null(ofTwoWeeks[^169].Problem);
        Assert.All(ofTwoWeeks[^168..], row => Assert.StartsWith("beyond the horizon", row.Problem));
    }

    [Fact]
    public void Daily_rows_are_refused_and_a_mistyped_year_is_named()
    {
        string[] rows = CountHours(2, Weeks);

        var daily =
            Assert.Throws<MalformedInputException>(() => Usual.Value.Predict(ToTable(rows.Where((_, hour) => hour % 24 == 0))));

        Assert.Contains("1 day apart", daily.Message);
        Assert.All(
            Usual.Value.Predict(ToTable([.. rows, "2052-04-20 23:00,5"]))[^168..], row => Assert.Contains("2052", row.Caveat));
    }

    [Fact]
    public void The_summary_has_the_errors_of_repeating_the_last_week()
    {
        long perSite = Usual.Value.Summary.Rows!.Value / 3;
        double[][] labels = [.. Roads.Tables.Select(ReadLabels)];

        double expected = Rmse(
            labels.SelectMany(site => site.TakeLast((int)perSite)),
            labels.SelectMany(site => site[..^168].TakeLast((int)perSite)));

        Assert.Equal(expected, Usual.Value.Summary.Baselines!.Single(each => each.Season == "7 days").Score, tolerance: 1e-4);
        Assert.Null(Usual.Value.Summary.Findings);
    }

    [Fact]
    public void Unsorted_and_repeated_rows_give_the_model_of_the_tidy_file()
    {
        var random = new Random(1);
        string Untidy(int site) =>
            ToTable(CountHours(site, Weeks).SelectMany(row => Enumerable.Repeat(row, random.Next(20) == 0 ? 2 : 1))
                .OrderBy(_ => random.Next()));

        ContestTrial.Trained untidy = (Roads with { Tables = AtSites(Untidy) }).Run();

        Assert.Equal(Usual.Value.Model.Digest, untidy.Model.Digest);
        Assert.Contains(untidy.Result.Warnings!, warning => warning.Contains("summer time", StringComparison.Ordinal));
    }

    [Fact]
    public void Gaps_and_the_hour_that_summer_time_repeats_cost_little()
    {
        string Untidy(int site) =>
            ToTable(CountHours(site, Weeks).Where((_, hour) => hour % 200 > 8).Append("2025-03-30 02:00,1"));

        ModelSummary summary = (Roads with { Tables = AtSites(Untidy) }).Run().Summary;

        Assert.InRange(summary.Scores[0].Estimate / Usual.Value.Summary.Scores[0].Estimate, 0.8, 1.2);
    }

    [Fact]
    public void Several_series_in_one_table_need_their_column()
    {
        static IEnumerable<string> Name(int road) => CountHours(road, Weeks).Select(row => $"road {road},{row}");
        string table = ContestTrial.Table("road,time,y", [.. Name(1), .. Name(3)]);
        ContestTrial mixed = Roads with { Tables = [table], IsMasked = false };

        Assert.Contains("model.series", Assert.Throws<AnalysisFailedException>(mixed.Run).Message);
        Assert.Throws<MalformedInputException>(() => Usual.Value.Predict(table));
        ContestTrial.Trained trained = (mixed with { Settings = $"{Roads.Settings}, model.series = road" }).Run();
        Prediction[] answers = trained.Predict(table)[^336..];
        Assert.InRange(answers[168..].Sum(row => row.Scores[0]) / answers[..168].Sum(row => row.Scores[0]), 8, 10);
        Assert.Equal(["time"], trained.Model.Plan.Inputs.Select(column => column.Name));
        Assert.Equal(["road 1", "road 3"], answers.Select(row => row.Kept[0]).Distinct());
    }

    [Fact]
    public void Without_a_horizon_times_alone_are_predicted_from_the_calendar()
    {
        string[] rows = CountHours(2, Weeks + 1);
        ContestTrial.Trained trained = new ContestTrial(Series, ToTable(rows[..^168])) { IsMasked = false }.Run();
        double[] truth = ReadLabels(ToTable(rows));

        Prediction[] answers = trained.Predict(ContestTrial.Table("time", rows[^168..].Select(row => row[..16])));

        Assert.False(trained.Model.Plan.ReadsPast);
        Assert.InRange(
            Rmse(answers.Select(row => row.Scores[0]), truth[^168..]) / Rmse(truth[^336..^168], truth[^168..]), 0.6, 0.95);
        Assert.Equal(2, trained.Summary.Baselines!.Count);
    }

    [Fact]
    public void Months_are_steps_of_equal_length()
    {
        var random = new Random(1);
        string table = ToTable(Enumerable.Range(0, 150).Select(
            month => $"{new DateTime(2010, 2, 1).AddMonths(month).AddDays(-1):yyyy-MM-dd},{(month % 12 == 11 ? 200 : 100) + random.Next(10)}"));

        Prediction[] answers =
            new ContestTrial($"{Series}, model.horizon = 6mo", table) { IsMasked = false, CellMin = 1 }.Run().Predict(table);

        Assert.Equal(("2022-09-30", "2022-12-31"), (answers[^4].Kept[0], answers[^1].Kept[0]));
        Assert.InRange(answers[^1].Scores[0], 190, 220);
    }

    [Fact]
    public void A_horizon_beyond_the_series_is_untested_and_the_run_says_so() => Assert.Contains(
        (Roads with { Settings = $"{Roads.Settings}, model.horizon = 50d" }).Run().Result.Warnings!,
        warning => warning.Contains("too short to test", StringComparison.Ordinal));

    [Fact]
    public void A_horizon_that_does_not_fit_is_explained() => Assert.Contains(
        "needs a unit",
        Assert.Throws<AnalysisFailedException>((Roads with { Settings = $"{Series}, model.horizon = 7" }).Run).Message);

    /// <summary>Changes everything that is unknown at a row's origin, and requires the row's features to stay the same.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(30)]
    public void No_feature_reads_what_is_unknown_at_the_time_of_the_prediction(int hours)
    {
        var random = new Random(hours);
        string table = ContestTrial.Table("unit,time,heat,plan,y", Enumerable.Range(0, 1500).Select(
            row => $"u{row % 2},{Monday.AddHours(row / 2):s},{random.Next(99)},{random.Next(9)},{1 + random.Next(50)}"));
        string horizon = hours == 0 ? "" : $"model {{ horizon = {hours}h, known = [plan] }}";
        FeaturePlan plan = new ContestTrial($"{Series}\nmodel {{ series = unit, candidates = [linear] }}\n{horizon}", table)
        {
            IsMasked = false, EndsAt = "scoring",
        }.Run().Model.Plan;
        Assert.InRange(plan.Features.Count(feature => feature.ReadsPast), 6, 60);

        for (int trial = 0; trial < 50; trial++)
        {
            // Times are irregular, unsorted and sometimes equal.
            const int Rows = 300;
            double[] Draw(Func<double> cell) => [.. Enumerable.Range(0, Rows).Select(_ => cell())];
            double[] minutes = Draw(() => 20 * random.Next(600)), series = Draw(() => random.Next(2));
            Dictionary<string, double[]> columns = new()
            {
                ["time"] = [.. minutes.Select(minute => 20_000 + (minute / 1440))], [Study.SeriesColumn] = series,
                
                ["heat"] = Draw(random.NextDouble), ["plan"] = Draw(random.NextDouble), ["y"] = Draw(random.NextDouble),
            };
            int target = random.Next(Rows);
            double[] Observe()
            {
                var rows = PlannedRows.Compute(plan, new SiteData(Rows, columns));
                return [.. rows.Features.Select(feature => feature[target]), rows.Levels?[target] ?? rows.Features[0][target]];
            }

            double[] before = Observe();

            for (int row = 0; row < Rows; row++)
            {
                bool isUnknown = minutes[row] > minutes[target] - (60 * hours) || series[row] != series[target];
                columns["heat"][row] += isUnknown ? 100 : 0;
                columns["y"][row] += isUnknown || hours == 0 ? 100 : 0;
                columns["plan"][row] += isUnknown && row != target ? 100 : 0;
            }

            Assert.Equal(before, Observe());
        }
    }

    private static string ToTable(IEnumerable<string> rows) => ContestTrial.Table("time,y", rows);
}
