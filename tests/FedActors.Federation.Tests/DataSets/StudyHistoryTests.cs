using Contracts;
using FedActors.Sites.Ledgers;

namespace FedActors.Federation.Tests.DataSets;

/// <summary>A site with 100 rows, in which <c>pressure</c> is missing once and <c>weight</c> in two other rows.</summary>
public sealed class StudyHistoryTests : IDisposable
{
    private static readonly string[] Four = ["a", "b", "c", "d"];

    private readonly TemporaryDirectory _directory = new();
    private ulong[] _selected = [.. Enumerable.Range(0, 100).Select(row => (ulong)row)];

    // Each access rereads the files, as a node does after a restart.
    private RowHistory Rows => RowHistory.In(_directory.Path, cellMin: 5);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Masked_studies_keep_all_complete_rows_if_their_totals_differ_enough()
    {
        Assert.Equal(100, Answer("age", others: 300));
        Assert.Equal(99, Answer("age pressure", others: 280));
        Assert.Equal(97, Answer("age pressure weight", others: 270));
        Assert.Equal(100, Answer("age", others: 300));
    }

    [Fact]
    public void Without_a_second_count_one_missing_value_in_all_is_refused_once_and_then_hidden_among_held_back_rows()
    {
        Answer("age", others: 300);
        Assert.Null(Answer("age pressure", others: 300));
        Assert.Equal(95, Answer("age pressure", others: 300));
        Assert.Equal(95, Answer("age pressure", others: 300));
        Assert.Equal(100, Answer("age", others: 300));
    }

    [Fact]
    public void Rows_that_were_answered_before_do_not_excuse_a_total_that_isolates_one()
    {
        Answer("age", others: 300);
        Answer("age pressure height", others: 250);
        Assert.Null(Answer("age height", others: 250));
        Assert.Equal(99, Answer("age height", others: 250));
    }

    [Theory]
    [InlineData(true, true, 95)]
    [InlineData(true, false, 99)]
    [InlineData(false, true, 99)]
    public void Rows_are_held_back_only_if_both_studies_show_this_sites_own_sums(bool first, bool second, int analysed)
    {
        Answer("age", others: 300, first);
        Assert.Equal(analysed, Answer("age pressure", others: 200, second));
        Assert.Equal(analysed, Answer("age pressure", others: 200, second));
    }

    [Fact]
    public void A_masked_study_does_not_clear_its_rows_for_one_by_site()
    {
        Answer("age", others: 300, isBySite: true);
        Answer("age pressure", others: 200);
        Assert.Equal(94, Answer("age pressure", others: 200, isBySite: true));
        Assert.Equal(94, Answer("age pressure", others: 200, isBySite: true));
    }

    [Fact]
    public void Two_new_rows_are_held_back_however_often_the_study_is_repeated()
    {
        Answer("age", others: 300);
        _selected = [.. _selected, 100, 101];
        Assert.Equal(100, Answer("age", others: 300));
        Assert.Equal(100, Answer("age", others: 300));
    }

    [Theory]
    [InlineData(40, false, 99)]
    [InlineData(2, false, null)]
    [InlineData(40, true, 95)]
    public void Column_statistics_of_a_training_run_count_as_an_earlier_answer(long incomplete, bool isBySite, int? analysed)
    {
        Rows.Add(_selected, filter: null);
        Assert.Equal(analysed, Answer("age pressure", others: 200, isBySite, incomplete: incomplete));
    }

    [Theory]
    [InlineData("a b c", true, "d")]
    [InlineData("a b c d e f", true, "e f")]
    [InlineData("a b c e", true, "d e")]
    [InlineData("a b", false, "c d")]
    [InlineData("a b c d", true, null)]
    [InlineData("a b c d e f g", true, null)]
    [InlineData("a b c d e", false, null)]
    public void Other_sites_are_noticed_if_the_difference_has_the_masked_part_of_one_or_two(
        string sites, bool isMasked, string? exposed)
    {
        Answer("age", others: 300);
        AnsweredStudy next = Entry("age sex", isBySite: !isMasked) with
        {
            Sites = sites.Split(' '), IsMasked = isMasked, Rows = RowHistory.Digest(_selected),
        };
        var history = new StudyHistory(_directory.Path, Rows, 5);
        var cohorts = new CohortLedger(_directory.Path, history, Rows);

        string[] found = cohorts.Recall(next, _selected)!.History
            .ListExposed(isMasked ? next.Sites : [], isMasked ? [] : next.Sites);

        Assert.Equal(exposed ?? "", string.Join(' ', found));
        Assert.Null(cohorts.Recall(next with { Columns = ["sex"] }, _selected));
    }

    private AnsweredStudy Entry(string columns, bool isBySite) =>
        new("study", RowHistory.Digest(_selected), columns.Split(' '), IsMasked: true, isBySite) { Sites = Four };

    /// <summary>Returns the number of rows that the site analyses, or null if it refuses.</summary>
    /// <param name="others">The number of rows that the other sites analyse.</param>
    private int? Answer(string columns, long others, bool isBySite = false, long incomplete = 0)
    {
        var history = new StudyHistory(_directory.Path, Rows, 5);
        AnsweredStudy entry = Entry(columns, isBySite);
        ulong[] complete = [.. _selected.Where(row =>
            !(row == 7 && entry.Columns.Contains("pressure")) && !(row is 8 or 9 && entry.Columns.Contains("weight")))];
        using RowHistory.RowClaim claim = history.Claim(entry, complete, filter: null)!;
        entry = entry with { Rows = RowHistory.Digest(claim.Rows) };
        history.Begin(entry);
        claim.Record();
        entry = entry with { Total = others + claim.Rows.Length, Incomplete = incomplete };
        return history.TrySum(entry, claim.Rows, filter: null) ? claim.Rows.Length : null;
    }
}
