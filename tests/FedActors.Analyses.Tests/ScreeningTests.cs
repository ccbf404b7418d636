using FedActors.Analyses.StatisticalMethods.Preparation;
using FedActors.Data.Examples;
using FedActors.Data.Expressions;

namespace FedActors.Analyses.Tests;

public sealed class ScreeningTests
{
    private const int Rows = 100, CellMin = 5;

    [Theory]
    [InlineData("discharged - admitted", false)]
    [InlineData("log(discharged - admitted) / (place + 50)^2", false)]
    [InlineData("discharged + exp(-9 * (place - 30)^2)", true)]
    [InlineData("discharged * exp(-9 * (place - 50)^2)", true)]
    [InlineData("ifelse(place > 49, ifelse(place < 52, NA, admitted), admitted)", true)]
    public void A_few_missing_inputs_neither_cause_nor_prevent_a_refusal(string expression, bool singlesOut)
    {
        var screening = new Screening(new Dictionary<string, string> { ["x"] = expression }, []);
        var evaluator = new Evaluator(Rows, node => node.Kind != NodeKind.Column ? null
            : new(SeriesType.Number, [.. Enumerable.Range(0, Rows).Select(row => Cell(node.Text, row))]));
        Leverage leverage =
            screening.LeverageOf(Rows, [.. screening.Components.Select(part => evaluator.Of(part).Values)], CellMin,
                People.OnePerRow(Rows));

        Assert.Equal(singlesOut, leverage.SinglesOut(leverage.Products(), CellMin, People.OnePerRow(Rows)));
    }

    private static double Cell(string column, int row) => column switch
    {
        "place" => row,
        "admitted" => 19_000 + (row * 371 % 1800),
        _ => row is 30 or 70 ? double.NaN : Cell("admitted", row) + 1 + (row % 9),
    };
}
