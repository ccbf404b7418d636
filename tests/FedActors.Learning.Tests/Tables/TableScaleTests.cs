using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using FedActors.Learning.Tests.Datasets;
using FedActors.Learning.Trainers;
using FedActors.Learning.Training;

namespace FedActors.Learning.Tests.Tables;

public sealed class TableScaleTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Means_and_deviations_are_those_of_the_rows_that_are_trained_on()
    {
        (Schema schema, TableRows rows) = Fit("x,y\n1,a\n3,b\n,a\n5,b\n99,a\n", new TableOptions { Label = "y" }, [0, 1, 2, 3]);

        double deviation = Math.Sqrt(8 / 3.0);
        Assert.Equal((3, deviation, 3), (schema.Columns[0].Mean, schema.Columns[0].Deviation, schema.Columns[0].FillNumber));
        Assert.Equal([-2 / deviation, 0, 0, 2 / deviation, TableScale.Limit], [.. rows.Examples.Features.ToArray().Select(value => (double)value)], (a, b) => Math.Abs(a - b) < 1e-5);
    }

    [Fact]
    public void Prices_train_and_their_errors_are_told_in_their_own_units()
    {
        string text = "rooms,area,price\n" + string.Concat(Enumerable.Range(0, 60).Select(i => $"{(i * 7 % 5) + 1},{40 + (i * 13 % 90)},{(((i * 7 % 5) + 1) * 20_000) + ((40 + (i * 13 % 90)) * 1500)}\n"));
        (Schema schema, TableRows rows) = Fit(text, new TableOptions { Label = "price", IsRegression = true }, [.. Enumerable.Range(0, 60)]);
        ExampleSet examples = rows.Examples;
        ModelSpec spec = ModelSpec.LinearRegression(2, 1, Initialisation.Zeros);
        var evaluator = new ManagedEvaluator(spec, examples);
        var model = new float[spec.Shape.Dimension];
        double variance = schema.Label.Deviation * schema.Label.Deviation, before = evaluator.Evaluate(model).Loss;

        var update = new float[model.Length];
        TrainingOutcome outcome = new ManagedTrainer(spec, examples).Train(
            new TrainingTask(1, new RoundNumber(1), new ClientId(0), new LocalTraining { Epochs = 60, LearningRate = 0.1, EvaluateFirst = true }), model, update, CancellationToken.None);

        Assert.InRange(schema.Label.Mean, 100_000, 300_000);
        Assert.Equal(before, Assert.IsType<TrainingOutcome.Trained>(outcome).GlobalModel!.Loss, before * 1e-6);
        Assert.InRange(before / variance, 0.49, 1.01);
        ModelMetrics metrics = ModelMetrics.Of(evaluator.Score(update.Zip(model, (step, start) => start + step).ToArray())!);
        Assert.InRange(metrics.MeanAbsoluteError!.Value, 0, 2000);
    }

    [Fact]
    public void Targets_that_are_neither_large_nor_small_stay_as_they_are()
    {
        (Schema schema, TableRows rows) = Fit("x,y\n1,2.5\n3,-4\n2,0.5\n", new TableOptions { Label = "y", IsRegression = true }, [0, 1, 2]);

        Assert.Equal((0, 1), (schema.Label.Mean, schema.Label.Deviation));
        Assert.Equal([2.5f, -4, 0.5f], rows.Examples.Targets.ToArray());
    }

    private (Schema Schema, TableRows Rows) Fit(string text, TableOptions options, int[] trained)
    {
        Table table = Table.Open(_directory.Write("a.csv", text), options);
        Schema schema = SchemaFit.Of(table.Profile, options);
        return TableScale.Fit(schema, table.ReadRaw(schema), trained, isStandardised: true);
    }
}
