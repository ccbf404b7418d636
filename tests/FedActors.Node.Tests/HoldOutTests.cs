using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Computations.Agreement;
using FedActors.Core.Findings;
using FedActors.Data.Partitions;
using FedActors.Data.Sources;

namespace FedActors.Node.Tests;

public sealed class HoldOutTests : IDisposable
{
    private const int CellMin = 5;
    private const double Share = 0.1;

    private readonly string _state = Directory.CreateTempSubdirectory("fedactors-hold-out-").FullName;

    public static TheoryData<int> Seeds { get; } = [1, 2, 3];

    public void Dispose() => Directory.Delete(_state, recursive: true);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_node_keeps_the_sides_of_rows_that_are_sorted_among_new_ones(int seed)
    {
        var random = new Random(seed);
        Dictionary<ulong, Side> known = [];
        ulong[] rows = [];
        for (int export = 0; export < 5; export++)
        {
            rows = [.. rows.Skip(random.Next(10)).Concat(DrawRows(random, 100)).Order()];
            foreach ((ulong row, Side side) in rows.Zip(Open().Recall(rows, DrawSides(rows), Share)))
            {
                Assert.True(known.TryAdd(row, side) || known[row] == side, $"A row has changed sides in export {export}.");
            }
        }

        Assert.InRange(known.Values.Count(side => side == Side.Test), 30, 70);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void No_two_runs_have_sides_that_differ_by_a_few(int seed)
    {
        var random = new Random(seed);
        ulong[] rows = DrawRows(random, 200);
        List<ulong[]> used = [];
        for (int run = 0; run < 15; run++)
        {
            Side[] sides = Open().Guard(rows, DrawSides(rows));
            foreach (Side side in new[] { Side.Training, Side.Test })
            {
                ulong[] own = [.. rows.Where((_, row) => sides[row] == side)];
                Assert.All(used, earlier => Assert.NotInRange(CountDifferences(earlier, own), 1, CellMin - 1));
                Assert.InRange(DrawSides(rows).Count(drawn => drawn == side) - own.Length, 0, CellMin - 1);
                used.Add(own);
            }

            rows = [.. rows, .. DrawRows(random, random.Next(CellMin, 10))];
        }
    }

    [Fact]
    public void A_second_split_of_a_table_cannot_move_a_single_row()
    {
        ulong[] rows = DrawRows(new Random(1), 200);
        Side[] first = Open().Guard(rows, DrawSides(rows)), asked = [Side.Test, .. first[1..]];

        Side[] second = Open().Guard(rows, asked);

        int CountMoved(Side side) => first.Zip(second).Count(pair => (pair.First == side) != (pair.Second == side));
        Assert.Equal((0, CellMin), (CountMoved(Side.Test), CountMoved(Side.Training)));
    }

    [Fact]
    public void Test_rows_that_are_nearly_the_difference_of_two_earlier_sets_lose_some_more()
    {
        ulong[] rows = DrawRows(new Random(1), 100);
        ulong[] Test(ulong[] wanted) =>
            [.. wanted.Zip(Open().Guard(wanted, [.. wanted.Select(_ => Side.Test)])).Where(row => row.Second == Side.Test)
                .Select(row => row.First)];
        Assert.Equal((70, 100), (Test(rows[..70]).Length, Test(rows).Length));

        ulong[] unseen = Test(rows[71..]);

        Assert.InRange(CountDifferences(unseen, rows[70..]), CellMin, 2 * CellMin);
    }

    [Fact]
    public void Copies_are_told_from_rows_that_are_equal_by_chance()
    {
        var random = new Random(1);
        for (int table = 0; table < 500; table++)
        {
            (double cells, double skew) = (Math.Pow(10, 0.7 + (5 * random.NextDouble())), 1 + random.NextDouble());
            ulong[] rows =
                [.. Enumerable.Range(0, random.Next(60, 1500)).Select(_ => (ulong)(cells * Math.Pow(random.NextDouble(), skew)))];
            Assert.False(RepeatedRows.AreCopies(rows), $"table {table}");
            Assert.True(RepeatedRows.AreCopies([.. rows, .. rows]), $"table {table}, appended twice");
        }

        ulong[] distinct = DrawRows(random, 900);
        Assert.True(RepeatedRows.AreCopies([.. distinct.Concat(distinct[..300]).Order()]));
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public void A_study_shares_the_hold_out_if_it_asks_or_needs_to(bool asks, bool needs, bool shares)
    {
        var table = new SiteTable("died", []) { HoldOut = new(needs, HasCopies: false) };
        var trees = new AnalysisSpec("trees", "trees", new Dictionary<string, IReadOnlyList<string>>());
        var plan = new StudyPlan([trees]) { SharesHoldOut = asks };

        Assert.Equal(shares, new StudyChoices(plan, [table, table]).Apply(new Study([], ["north", "south"])).SharesHoldOut);
    }

    private static ulong[] DrawRows(Random random, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => (ulong)random.NextInt64())];

    private static Side[] DrawSides(ulong[] rows) =>
        Array.ConvertAll(TestSplit.ByPosition(rows.Length, Share, seed: 1), isTest => isTest ? Side.Test : Side.Training);

    private static int CountDifferences(ulong[] one, ulong[] other) => one.Union(other).Count() - one.Intersect(other).Count();

    /// <summary>Each call stands for a node that has started again.</summary>
    private HoldOutHistory Open() => new(_state, RowHistory.In(_state, CellMin));
}
