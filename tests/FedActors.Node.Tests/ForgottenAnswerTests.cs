using FedActors.Sites.Ledgers;
using Shared.Years;

namespace FedActors.Node.Tests;

public sealed class ForgottenAnswerTests
{
    private const int CellMin = 5;

    [Theory]
    [InlineData(15), InlineData(20), InlineData(25), InlineData(40), InlineData(60), InlineData(300)]
    public void Answers_after_two_losses_never_differ_by_a_few_people(int people)
    {
        var random = new Random(people);
        ulong[] rows = [.. Enumerable.Range(0, people).Select(_ => (ulong)random.NextInt64())];
        for (int draw = 0; draw < 2000; draw++)
        {
            HashSet<ulong> first = HoldBack(rows, random), second = HoldBack(rows, random);
            bool isNothingAnswered = second.Count == people;
            second.SymmetricExceptWith(first);
            Assert.True(isNothingAnswered || second.Count >= CellMin, $"Draw {draw} leaves {second.Count} people.");
        }
    }

    [Theory]
    [InlineData(39, 39), InlineData(40, 18), InlineData(100, 10), InlineData(1000, 7)]
    public void A_smaller_set_holds_back_more_people(int people, int heldBack)
    {
        ulong[] rows = [.. Enumerable.Range(0, people).Select(row => (ulong)row)];

        Assert.Equal(heldBack, HoldBack(rows, new(1)).Count);
    }

    [Fact]
    public void Rows_that_have_all_come_after_the_loss_are_used()
    {
        ulong[] rows = [1, 2, 3, 4, 5, 6];

        Assert.Empty(new ForgottenAnswers(secret: 7, CellMin, later: rows.ToHashSet()).Choose(rows, RowOwners.None));
    }

    [Theory]
    [InlineData(30, true), InlineData(46, true), InlineData(150, false)]
    public void A_site_that_would_keep_no_training_row_refuses_with_the_cause(int patients, bool refuses)
    {
        var totals = new YearTotals();
        using var year = new PlayedYear(seed: 2, totals, smallestSite: patients) { LossRate = 1, AsksForMeans = false };

        year.PlayMonth(1);
        year.PlayMonth(2);

        Assert.Equal(refuses, totals.Refusals.Any(refusal => refusal.Contains("has lost its record", StringComparison.Ordinal)));
    }

    private static HashSet<ulong> HoldBack(ulong[] rows, Random random) =>
        new ForgottenAnswers((ulong)random.NextInt64(), CellMin, later: new HashSet<ulong>()).Choose(rows, RowOwners.None);
}
