using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.SiteModels;
using FedActors.Analyses.Studies;
using FedActors.Core.Findings;
using FedActors.Core.Metrics;
using FedActors.Data.Sources;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tables;
using FedActors.Reports.Tabular.Studies;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class ContestCostTests
{
    private static readonly ContestTrial OfSectors = new("data.test-share = 0.3", AtSites(Sectors));
    private static readonly Lazy<(ContestTrial.Trained Trained, long Values)> Shared = new(() => Measure(OfSectors));

    [Fact]
    public void Many_classes_share_their_splits_and_send_far_less_for_the_same_loss()
    {
        (ContestTrial.Trained earlier, long earlierValues) = Measure(OfSectors with { LacksCheapContest = true });
        (ContestTrial.Trained trained, long values) = Shared.Value;

        Tree[] first = [.. trained.Model.Model.Trees.Take(6)];
        Assert.All(first, tree => Assert.True(tree.Nodes.Length > 1 && tree.HasSplitsOf(first[0])));
        Assert.InRange(values, 1, earlierValues / 2);
        Assert.InRange(FindLoss(trained), 0, 1.03 * FindLoss(earlier));
    }

    [Fact]
    public void A_shared_split_can_separate_a_missing_level_and_its_file_predicts_that()
    {
        // The other classes follow the age. As noise, they would stop the trees after a few, before any class is certain.
        static string Draw(int seed) => ContestTrial.Table(
            "age,ward,y",
            from row in Enumerable.Range(seed, 120)
            let other = 1 + (((row % 7) + (row % 29 == 0 ? 1 : 0)) % 3)
            select row % 4 == 0 ? $"{row % 7},,k0" : $"{row % 7},ward {(char)('a' + (row % 5))},k{other}");

        ContestTrial.Trained trained = new ContestTrial("model.candidates = [trees]", AtSites(Draw)).Run();

        Assert.Contains(trained.Model.Model.Trees.SelectMany(tree => tree.Nodes), node => node.RightLevels is { Length: 5 });
        Prediction[] predicted = trained.Predict("age,ward,y\n1,,k0\n2,ward a,k1");
        Assert.Equal([true, false], predicted.Select(row => row.Class == 0));
        Assert.InRange(predicted[0].Scores[0], 0.9, 1);
    }

    [Fact]
    public void Shared_splits_do_not_depend_on_restarts() =>
        Assert.Equal(Shared.Value.Trained.Model.Digest, (OfSectors with { RestartEvery = 11 }).Run().Model.Digest);

    [Fact]
    public void Trees_that_trail_a_true_linear_model_are_dropped_early()
    {
        static string Draw(int seed)
        {
            (Random centres, Random random) = (new(0), new(seed));
            double[] shifts = [.. Enumerable.Range(0, 16 * 20).Select(_ => 0.8 * centres.NextDouble())];
            string DrawRow(int kind) => string.Concat(shifts.Skip(20 * kind).Take(20)
                .Select(shift => $"{shift + Enumerable.Range(0, 4).Sum(_ => random.NextDouble()):F2},")) + $"k{kind}";
            return ContestTrial.Table(
                string.Concat(Enumerable.Range(0, 20).Select(column => $"m{column},")) + "y",
                Enumerable.Range(0, 192).Select(row => DrawRow(row % 16)));
        }

        ContestResult contest = new ContestTrial("", AtSites(Draw)).Run().Contest;

        Candidate trees = contest.Candidates.Single(each => each.Kind == CandidateKind.Trees);
        Assert.Equal(GrowthEnd.Dropped, trees.End);
        Assert.InRange(trees.Trees, 1, 80);
    }

    [Theory]
    [InlineData(null), InlineData("person")]
    public void Packed_counts_give_the_same_quantiles_in_less_than_half_the_values(string? group)
    {
        static string Draw(int seed) => ContestTrial.Table(
            "person,a,b,y",
            from row in Enumerable.Range(0, 200)
            let rank = row * (seed + 3) % 47
            select $"p{seed}x{row / 2},{Math.Exp(rank / 9.0):F3},{row % 7},{rank / 24}");
        var trial = new ContestTrial("model.candidates = [linear]", AtSites(Draw)) { Group = group };

        (ContestTrial.Trained packed, long values) = Measure(trial, SumTopic.Quantiles);
        (ContestTrial.Trained plain, long plainValues) =
            Measure(trial with { LacksCheapContest = true }, SumTopic.Quantiles);

        Assert.Equal(plain.Model.Digest, packed.Model.Digest);
        Assert.InRange(values, 1, plainValues / 2);
    }

    [Theory]
    [InlineData(TreeOptions.FeaturesMax + 1, 2, 40, "2000 features")]
    [InlineData(2, TreeOptions.ClassesMax + 1, 606, "100 classes")]
    public void A_table_that_is_too_large_for_trees_loses_only_them(int columns, int classes, int rows, string cause)
    {
        string Draw(int seed)
        {
            var random = new Random(seed);
            string DrawRow(int kind) => string.Concat(Enumerable.Range(0, columns)
                .Select(column => $"{(column < 200 ? kind : 0) + random.NextDouble():F2},")) + $"k{kind}";
            return ContestTrial.Table(
                string.Concat(Enumerable.Range(0, columns).Select(column => $"m{column},")) + "y",
                Enumerable.Range(0, rows).Select(row => DrawRow((row + seed) % classes)));
        }

        ContestTrial.Trained trained = new ContestTrial("data.test-share = 0.3", AtSites(Draw)).Run();

        Assert.True(trained.Contest.Winner.Kind < CandidateKind.Trees);
        Assert.Contains($"left out, because there are more than {cause}.", trained.Result.Method, StringComparison.Ordinal);
        Assert.InRange(FindLoss(trained), 0, Math.Log(classes) / 2);
    }

    [Fact]
    public void Thousands_of_columns_of_noise_get_a_penalty_that_suppresses_them()
    {
        const int Columns = TreeOptions.FeaturesMax + 100;
        static string Draw(int seed)
        {
            var random = new Random(seed);
            string DrawRow(int row) =>
                string.Concat(Enumerable.Range(0, Columns).Select(_ => $"{random.NextDouble():F2},")) + $"k{row % 2}";
            return ContestTrial.Table(
                string.Concat(Enumerable.Range(0, Columns).Select(column => $"m{column},")) + "y",
                Enumerable.Range(0, 60).Select(DrawRow));
        }

        Assert.InRange(new ContestTrial("", AtSites(Draw)).Run().Contest.Winner.Penalty!.Value, Columns / 4.0, 4 * Columns);
    }

    [Fact]
    public void A_table_that_is_too_wide_for_trees_has_test_rows_for_the_sites_own_model()
    {
        var random = new Random(1);
        StudyColumn[] columns = [.. Enumerable.Range(0, TreeOptions.FeaturesMax + 2).Select(at => new StudyColumn($"m{at}"))];
        ValueColumn Draw(StudyColumn column) =>
            new(new(column.Name, ColumnKind.Number) { Present = 50, Missing = 0 },
                [.. Enumerable.Range(0, 50).Select(_ => random.NextDouble())], null);

        Side[]? sides =
            OwnRows.FindSides("a", StudyTable.Of([.. columns.Select(Draw)], 0.5), new(columns, ["a"]) { Label = "m0" });

        Assert.InRange(sides!.Count(side => side == Side.Test), 10, 40);
    }

    [Theory]
    [InlineData(""), InlineData("model.candidates = [linear]"), InlineData("model.candidates = [trees]")]
    public void The_estimates_of_traffic_and_of_the_steps_left_at_half_time_are_within_a_factor_of_two(string settings)
    {
        List<RunOutlook> outlooks = [];

        (_, long values) = Measure(OfSectors with { Settings = settings, Foreseen = outlooks.Add });

        RunCost cost = outlooks.First(each => each.Cost is not null).Cost!;
        Assert.InRange(cost.UploadBytes / (8.0 * values / OfSectors.Tables.Length), 0.5, 2);
        Assert.InRange(outlooks[outlooks.Count / 2].Left / (CostEstimate.ClosingQueries + (outlooks.Count / 2.0)), 0.5, 2);
    }

    [Fact]
    public void The_time_left_follows_the_recent_pace_of_the_phase()
    {
        var time = new SteppedTime();
        var clock = new OutlookClock(time);
        TimeLeft? Step(int phase, int done, double seconds)
        {
            time.Ticks += (long)(seconds * TimeSpan.TicksPerSecond);
            return clock.Observe(new RunOutlook("", phase, done, Left: 100));
        }

        Assert.Null(Step(phase: 0, done: 1, seconds: 50));
        Assert.Equal(200, Enumerable.Range(2, 9).Select(done => Step(0, done, done == 9 ? 60 : 2)).ToArray()[^1]!.Seconds);
        Assert.Equal(200, Step(phase: 1, done: 0, seconds: 30)!.Seconds);
        Assert.Equal(50, Enumerable.Range(1, 9).Select(done => Step(1, 2 * done, seconds: 1)).ToArray()[^1]!.Seconds);
    }

    [Fact]
    public void The_time_left_counts_later_answers_on_a_thin_link_and_forgets_the_pace_when_a_site_joins()
    {
        var time = new SteppedTime();
        var clock = new OutlookClock(time);
        TimeLeft? Step(int done, int kilobytes, params string[] sites)
        {
            time.Ticks += (1 + kilobytes) * TimeSpan.TicksPerSecond;
            return clock.Observe(
                new RunOutlook("", Phase: 0, done, Left: 10) { Sites = sites, AnswerBytes = 1000 * kilobytes, LaterBytes = 5e5 });
        }

        Assert.Equal(510, Enumerable.Range(1, 12).Select(done => Step(done, done == 3 ? 20 : 0, "a")).ToArray()[^1]!.Seconds);
        Assert.Null(Step(done: 13, kilobytes: 0, "a", "b"));
    }

    [Theory]
    [InlineData(1001, 0, 10, 2, "1,001 sites")]
    [InlineData(4, 1_000_000_001, 10, 2, "1,000,000,001 rows")]
    [InlineData(4, 0, 50_001, 2, "50,001 columns")]
    [InlineData(4, 0, 10, 1001, "1,001 classes")]
    [InlineData(4, 0, 20_000, 200, "8,000,200 weights")]
    [InlineData(1000, 1_000_000_000, 50_000, 20, null)]
    [InlineData(500, 10_000_000, 1000, 1000, null)]
    public void A_run_beyond_a_limit_is_told_which(int sites, long rows, int columns, int classes, string? excess)
    {
        var size = new ContestSize(sites, rows, columns, Categories: 0, Levels: 0, Texts: 0, classes);

        Assert.Equal(excess is null, ContestLimits.FindExcess(size) is null);
        Assert.Contains(excess ?? "", ContestLimits.FindExcess(size) ?? "", StringComparison.Ordinal);
        var estimate = new CostEstimate(new(size) { IsCheap = true }, fitsLinear: true, wantsTrees: true, forecasts: false);
        Assert.InRange(estimate.Estimate(rows / sites).UploadBytes, 1, 1L << 40);
    }

    private static double FindLoss(ContestTrial.Trained trained) => trained.Summary.Find(SummaryMetric.LogLoss)!.Estimate;

    private static (ContestTrial.Trained Trained, long Values) Measure(ContestTrial trial, SumTopic? topic = null)
    {
        long values = 0;
        void Count(SumLayout layout, long[] answer) => values +=
            topic is null ? answer.Length : layout.Fields.Where(field => field.Topic == topic).Sum(field => field.Length);
        return ((trial with { Answered = Count }).Run(), values);
    }

    /// <summary>Six classes, which depend on a product of signs, on a category and on whether a number is missing.</summary>
    private static string Sectors(int seed)
    {
        var random = new Random(seed);
        return ContestTrial.Table("a,b,c,ward,y", Enumerable.Range(0, 350).Select(_ =>
        {
            (double a, double b, int ward) = (random.NextDouble() - 0.5, random.NextDouble() - 0.5, random.Next(5));
            bool isMissing = random.Next(4) == 0;
            int usual = (a * b > 0 ? 3 : 0) + ((ward + (isMissing ? 1 : 0)) % 3);
            int kind = random.Next(6) == 0 ? random.Next(6) : usual;
            return $"{a:F3},{b:F3},{(isMissing ? "" : $"{random.NextDouble():F2}")},ward {(char)('a' + ward)},k{kind}";
        }));
    }

    private sealed class SteppedTime : TimeProvider
    {
        public long Ticks { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Ticks;
    }
}
