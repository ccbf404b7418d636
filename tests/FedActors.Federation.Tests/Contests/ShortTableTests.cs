using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Pooling.Binning;
using FedActors.Analyses.Primitive;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

/// <summary>Contests on tables with about as many columns as rows.</summary>
public sealed class ShortTableTests
{
    private const int Columns = 130, Rows = 60;

    private static readonly ContestTrial Short = new("", AtSites(seed => Markers(seed, Rows)));
    private static readonly Lazy<(ContestTrial.Trained Trained, long Values)> Usual = new(() => Measure(Short));

    [Fact]
    public void A_short_table_sends_a_quarter_of_what_the_usual_rules_need_for_as_good_a_model()
    {
        (ContestTrial.Trained earlier, long earlierValues) = Measure(Short with { LacksShortTables = true });

        Assert.InRange(Usual.Value.Values, 1, earlierValues / 4);
        Assert.InRange(MeasureLoss(Usual.Value.Trained), 0, 1.03 * MeasureLoss(earlier));
    }

    [Fact]
    public void Its_model_does_not_depend_on_restarts() =>
        Assert.Equal(Usual.Value.Trained.Model.Digest, (Short with { RestartEvery = 7 }).Run().Model.Digest);

    [Fact]
    public void A_table_with_enough_rows_keeps_its_contest()
    {
        var trial = new ContestTrial("model.candidates = [linear]", AtSites(seed => Markers(seed, rows: 80, columns: 40)));

        Assert.Equal((trial with { LacksShortTables = true }).Run().Model.Digest, trial.Run().Model.Digest);
    }

    [Fact]
    public void The_linear_fits_learn_from_a_large_newcomer_after_a_founder_has_left()
    {
        int fitted = 0;
        int[] Attend(bool fits) => (fitted += fits ? 1 : 0) switch
        {
            < 4 => [1, 1, 1, 0],
            < 8 => [1, 1, 0, 0],
            _ => [1, 1, 0, 1],
        };
        var trial = new ContestTrial("model.candidates = [linear]", [.. Short.Tables, Markers(4, rows: 1000)])
        {
            Founders = 3, Attends = (_, query) => Attend(query.Purpose!.Contains("linear", StringComparison.Ordinal)),
        };

        ContestTrial.Trained trained = trial.Run();

        Assert.Equal(0, trained.Study.Attendance!.Restarts);
        Assert.InRange(MeasureLoss(trained), 0, 0.8 * MeasureLoss((Short with { Settings = trial.Settings }).Run()));
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void Packed_gradients_of_both_signs_add_up_to_within_their_rounding(bool hasSplines)
    {
        FeaturePlan plan = Usual.Value.Trained.Model.Plan;
        (AdditiveBasis basis, Random random) = (new(plan), new(1));
        var packing = GradientPacking.Choose(3 * Rows, hasSplines);
        long[] Draw() => [.. Enumerable.Range(0, basis.Width).Select(_ => random.NextInt64(-5L * Rows << 32, 5L * Rows << 32))];
        long[][] sites = [Draw(), Draw(), Draw()];
        var sum = new long[packing.CountValues(basis)];

        Array.ForEach(sites, own => packing.Pack(basis, own, sum));

        bool[] unused = basis.FindUnused(hasSplines);
        Assert.Equal((unused.Count(each => !each) + 1) / 2, sum.Length);
        Assert.All(packing.Unpack(basis, sum).Index(), term => Assert.Equal(
            unused[term.Index] ? 0 : sites.Sum(own => own[term.Index]), term.Item, tolerance: Math.ScaleB(1, 32 - 14)));
    }

    [Fact]
    public void A_coarse_start_finds_the_same_edges_from_fewer_counts()
    {
        var random = new Random(1);
        double[] values = [.. Enumerable.Range(0, 200).Select(_ => 50 + Math.Round(10 * random.Normal()))];
        (float[] Edges, int Counts) Search(EdgeSearch search)
        {
            int asked = 0;
            while (!search.IsComplete)
            {
                var counts = new long[search.Ask().Length];
                search.Ask().Answer(values, [.. Enumerable.Range(0, values.Length)], counts);
                (search, asked) = (search.Update(counts, bins: 32, values.Length, rowsMin: 5), asked + counts.Length);
            }

            return (search.Edges(), asked);
        }

        var (fine, coarse) = (Search(EdgeSearch.Start(0)), Search(EdgeSearch.StartCoarsely(0)));

        Assert.Equal(fine.Edges, coarse.Edges);
        Assert.InRange(coarse.Counts, 1, fine.Counts / 2);
    }

    private static double MeasureLoss(ContestTrial.Trained trained) =>
        trained.Predict(Markers(9, rows: 600)).Index().Average(row => -Math.Log(row.Item.Scores[row.Index % 2]));

    private static (ContestTrial.Trained Trained, long Values) Measure(ContestTrial trial)
    {
        long values = 0;
        void Count(SumLayout layout, long[] answer) => values += answer.Length;
        return ((trial with { Answered = Count }).Run(), values);
    }

    /// <summary>The classes alternate, and shift every tenth column.</summary>
    private static string Markers(int seed, int rows, int columns = Columns)
    {
        var random = new Random(seed);
        string DrawRow(int row) => string.Concat(Enumerable.Range(0, columns)
            .Select(column => $"{random.Normal() + (column % 10 == 0 ? 0.8 * (row % 2) : 0):F2},")) + $"k{row % 2}";
        return ContestTrial.Table(
            string.Concat(Enumerable.Range(0, columns).Select(column => $"m{column},")) + "y",
            Enumerable.Range(0, rows).Select(DrawRow));
    }
}
