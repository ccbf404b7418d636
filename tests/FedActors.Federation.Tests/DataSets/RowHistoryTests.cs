using Contracts;
using FedActors.Core;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Scanning;
using FedActors.Learning.Tables;
using FedActors.Sites.Ledgers;

namespace FedActors.Federation.Tests.DataSets;

public sealed class RowHistoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    // Each access rereads the files, as a node does after a restart.
    private RowHistory History => new(_directory["rows"], cellMin: 5);

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(0, 100, true)]
    [InlineData(1, 100, false)]
    [InlineData(4, 100, false)]
    [InlineData(5, 100, true)]
    [InlineData(2, 102, false)]
    [InlineData(0, 104, false)]
    [InlineData(50, 54, false)]
    [InlineData(50, 55, true)]
    public void A_filter_is_refused_if_it_isolates_a_few_rows(int from, int to, bool isAllowed)
    {
        History.Add(Rows(0, 100), "age >= 18");
        Assert.Equal(isAllowed ? Rows(from, to) : null, History.Usable(Rows(from, to), "age >= 19"));
    }

    [Fact]
    public void A_filter_is_refused_if_it_isolates_a_row_together_with_two_earlier_ones()
    {
        History.Add(Rows(0, 100), null);
        History.Add(Rows(0, 50), "age < 50");
        Assert.Null(History.Usable(Rows(51, 100), "age > 50"));
        Assert.NotNull(History.Usable(Rows(50, 100), "age >= 50"));
    }

    [Fact]
    public void A_few_new_rows_are_held_back_until_there_are_enough()
    {
        History.Add(Rows(0, 100), null);
        Assert.Equal(Rows(0, 100), History.Usable(Rows(0, 104), null));
        Assert.Equal(Rows(0, 105), History.Usable(Rows(0, 105), null));
    }

    [Fact]
    public void A_small_site_trains_on_all_rows_and_takes_no_filter()
    {
        Assert.Equal(Rows(0, 3), History.Usable(Rows(0, 3), null));
        Assert.Null(History.Usable(Rows(0, 3), "age >= 18"));
    }

    [Fact]
    public void However_a_table_changes_no_two_runs_differ_in_a_few_rows_and_none_is_refused()
    {
        for (int seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            var history = new RowHistory(_directory[$"{seed}"], cellMin: 5);
            List<ulong> table = [.. Rows(0, 200)];
            List<ulong[]> answers = [];
            for (int run = 0; run < 8; run++)
            {
                table.RemoveRange(random.Next(100), random.Next(3));
                table.AddRange(Rows(1000 * (run + 1), (1000 * (run + 1)) + random.Next(4)));
                ulong[] used = Assert.IsType<ulong[]>(history.Usable([.. table], null));
                Assert.Empty(used.Except(table));
                Assert.All(answers, earlier => Assert.True(earlier.Except(used).Count() + used.Except(earlier).Count() is 0 or >= 5, $"seed {seed}, run {run}"));
                history.Add(used, null);
                answers.Add(used);
            }
        }
    }

    [Fact]
    public void A_sparse_column_that_differs_in_one_value_repeats_its_earlier_figures()
    {
        static TableProfile Profile(long rows, long present, double mean) => new()
        {
            Source = "t.csv", Rows = rows,
            Columns = [new ColumnProfile("troponin", ColumnKind.Number) { Present = present, Missing = rows - present, Mean = mean, Quantiles = [1, 90] }],
        };
        History.Steady(Rows(0, 100), Profile(100, 41, 39.3));
        History.Add(Rows(0, 100), null);
        Assert.Equal((41, 39.3), History.Steady(Rows(30, 100), Profile(70, 40, 38.7)).Columns.Select(column => (column.Present, column.Mean)).Single());
        Assert.Equal(35.1, History.Steady(Rows(50, 100), Profile(50, 30, 35.1)).Columns.Single().Mean);
        Assert.Equal(12.5, History.Steady(Rows(0, 100), Profile(100, 20, 12.5)).Columns.Single().Mean);
        Assert.Equal(39.3, History.Steady(Rows(0, 100), Profile(100, 40, 38.2)).Columns.Single().Mean);
        Assert.Equal(20.5, History.Steady(Rows(200, 300), Profile(100, 40, 20.5)).Columns.Single().Mean);
    }

    [Fact]
    public void Of_runs_that_are_admitted_at_once_and_differ_by_a_few_rows_only_one_gets_its_rows()
    {
        RowHistory shared = History;
        RowHistory.RowClaim?[] claims = [.. Enumerable.Range(0, 4).AsParallel().Select(few => shared.Claim(Rows(few, 100), $"age >= {few}"))];

        RowHistory.RowClaim first = Assert.Single(claims.OfType<RowHistory.RowClaim>());
        Assert.Null(shared.Usable(Rows(4, 100), "age >= 4"));

        // The run ends before the site has answered.
        first.Dispose();
        Assert.NotNull(shared.Usable(Rows(4, 100), "age >= 4"));
    }

    [Fact]
    public void A_run_under_way_counts_for_sparse_columns_before_its_first_update()
    {
        static TableProfile Profile(long rows, long present, double mean) => new()
        {
            Source = "t.csv", Rows = rows,
            Columns = [new ColumnProfile("troponin", ColumnKind.Number) { Present = present, Missing = 0, Mean = mean, Quantiles = [1, 90] }],
        };
        RowHistory shared = History;
        using RowHistory.RowClaim? claim = shared.Claim(Rows(0, 100), null);
        shared.Steady(Rows(0, 100), Profile(100, 41, 39.3));
        Assert.Equal(39.3, shared.Steady(Rows(30, 100), Profile(70, 40, 38.7)).Columns.Single().Mean);
    }

    [Fact]
    public void A_damaged_record_is_not_taken_for_none()
    {
        History.Add(Rows(0, 100), null);
        File.WriteAllBytes(Directory.GetFiles(_directory["rows"]).Single(), [1, 2, 3]);
        Assert.Throws<MalformedInputException>(() => History.Usable(Rows(0, 99), "age > 18"));
    }

    private static ulong[] Rows(int from, int to) => [.. Enumerable.Range(from, to - from).Select(row => (ulong)row)];
}
