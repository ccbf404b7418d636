using Shared.Years;

namespace FedActors.Node.Tests;

public sealed class YearTests
{
    [Theory]
    [InlineData(1), InlineData(2), InlineData(3), InlineData(5)]
    public void No_export_lets_two_answers_differ_by_a_few_people_or_a_training_row_pass_for_unseen(int seed)
    {
        var totals = new YearTotals();
        using var year = new PlayedYear(seed, totals) { LossRate = 0.04 };
        for (int month = 1; month <= 12; month++)
        {
            year.PlayMonth(month);
        }

        Assert.Empty(totals.ClosePairs.Concat(totals.SeenRows).Concat(totals.Refusals));
        Assert.Equal((totals.Losses, 0), (totals.ReportedLosses, totals.Unrecognised));
        Assert.InRange(totals.CalledUnseen, 0.7 * totals.Unseen, totals.Unseen);
        Assert.InRange(totals.NewRowsInUse, 0.9 * totals.NewRows, totals.NewRows);
    }

    [Theory]
    [InlineData(6), InlineData(7)]
    public void Answers_stay_apart_from_those_that_a_node_has_forgotten(int seed)
    {
        var totals = new YearTotals();
        using var year = new PlayedYear(seed, totals) { LossRate = 0.5 };
        for (int month = 1; month <= 8; month++)
        {
            year.PlayMonth(month);
        }

        Assert.InRange(totals.ReportedLosses, 5, totals.Losses);
        Assert.Empty(totals.ClosePairs.Concat(totals.SeenRows).Concat(totals.Refusals));
    }

    [Fact]
    public void A_row_that_was_absent_when_the_state_was_lost_does_not_return_as_unseen()
    {
        var totals = new YearTotals();
        using var year = new PlayedYear(seed: 35, totals);
        Array.ForEach([1, 2, 3], month => year.PlayMonth(month));

        Assert.NotEqual(0, totals.ReportedLosses);
        Assert.Empty(totals.SeenRows);
    }

    [Fact]
    public void The_audit_finds_a_corrected_age_among_risen_ones()
    {
        var totals = new YearTotals();
        var audit = new YearAudit("north", totals);
        Patient[] patients = [.. Enumerable.Range(0, 20).Select(number => new Patient(number, Month: 1, [40 + number]))];
        Patient[] older = [.. patients.Select(patient => patient.With(0, patient.Values[0] + 1))];

        audit.AddAnswer("first", ["age"], patients);
        audit.AddAnswer("second", ["age"], older);
        Assert.Empty(totals.ClosePairs);
        audit.AddAnswer("third", ["age"], [older[0].With(0, 70), .. older[1..]]);
        Assert.Equal(2, totals.ClosePairs.Count);
    }
}
