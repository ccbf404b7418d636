using System.Text.Json;
using Contracts;
using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Findings;
using FedActors.Core.Queries;
using FedActors.Learning.Models;
using Shared.Privacy;

namespace FedActors.Node.Tests;

public sealed class PrivateModelTests
{
    private static readonly double[][] Fresh = PrivateTrial.Patients(4000, seed: 1000);

    [Theory]
    [InlineData("softmax", 0.525)]
    [InlineData("mlp", 0.525)]
    [InlineData("trees", 0.54)]
    [InlineData("auto", 0.525)]
    public void A_model_without_declared_scales_comes_close_to_the_truth_on_fresh_rows(string kind, double lossMax)
    {
        StudyResult result = PrivateTrial.Model(kind, 3).Run(PrivateTrial.Patients(6000, seed: 1), seed: 1);

        // The true coefficients give about 0.49, and a constant 0.65.
        Assert.InRange(LogLoss(Predict(result, Fresh), Fresh), 0.47, lossMax);
        Assert.Equal(ConstantComparison.Better, result.Analyses[0].Training!.Summary!.AgainstConstant);
        Assert.Equal(result.Study.Privacy!.Describe(4), Open(result).Card.Privacy);
    }

    [Fact]
    public void A_regression_predicts_in_the_label_s_unit()
    {
        var trial = new PrivateTrial("""
            model.kind = linear, data.label = y, person-privacy { epsilon = 3, numbers = [y, age] }
            """, colluders: 3);
        double[][] rows =
            [.. PrivateTrial.Patients(6000, seed: 1).Select(row => new[] { 9e5 + (1000 * row[1]) + row[3], row[1], row[^1] })];

        StudyResult result = trial.Run(rows, seed: 1);

        Assert.All(Predict(result, Fresh).Zip(Fresh).Take(50),
            each => Assert.Equal(9.04e5 + (1000 * each.Second[1]), each.First, 2500.0));
        SummaryScore score = result.Analyses[0].Training!.Summary!.Scores[0];
        Assert.InRange(4000, score.Lower!.Value, score.Upper!.Value);
    }

    [Theory]
    [InlineData(1500, "The model is linear, which a rule chose")]
    [InlineData(6000, "The model is a network with 16 hidden units, which a rule chose")]
    public void Auto_chooses_by_the_noisy_number_of_rows(int people, string method) =>
        Assert.StartsWith(
            method, PrivateTrial.Model("auto", 3).Run(PrivateTrial.Patients(people, seed: 1), seed: 1).Analyses[0].Method);

    [Theory]
    [InlineData("softmax")]
    [InlineData("trees")]
    public void A_label_that_nothing_predicts_is_never_reported_as_learnt(string kind) =>
        Assert.All(Enumerable.Range(0, 8), seed =>
    {
        StudyResult result = PrivateTrial.Model(kind, 1).Run(PrivateTrial.Patients(1500, seed, strength: 0), seed);

        ConstantComparison? verdict = result.Analyses[0].Training!.Summary!.AgainstConstant;
        Assert.NotEqual(ConstantComparison.Better, verdict);
        Assert.True(verdict is not null || result.Analyses[0].Warnings!.Any(text => text.Contains("no better than a constant")));
    });

    [Fact]
    public void The_score_s_interval_includes_its_noise()
    {
        int held = Enumerable.Range(0, 40).Count(seed =>
        {
            StudyResult result = PrivateTrial.Model("softmax", 1.5).Run(PrivateTrial.Patients(3000, seed), seed);
            ILookup<double, double> byClass =
                Fresh.Zip(Predict(result, Fresh)).ToLookup(each => each.First[0], each => each.Second);
            double[] others = [.. byClass[0].Order()];
            double auc = byClass[1].Average(score => (double)Math.Abs(Array.BinarySearch(others, score))) / others.Length;
            return result.Analyses[0].Training!.Summary!.Scores is not [var score] || (score.Lower <= auc && auc <= score.Upper);
        });

        Assert.InRange(held, 35, 40);
    }

    [Theory]
    [InlineData("mlp")]
    [InlineData("trees")]
    public void Training_and_test_rows_each_spend_the_budget_once(string kind)
    {
        List<NoisyLayout> answers = [];

        PrivateTrial.Model(kind, 3).Run(PrivateTrial.Patients(2000, seed: 1), seed: 1, answers.AddRange);

        Assert.All([AskedPeople.Training, AskedPeople.Test], other => Assert.Equal(
            Math.Pow(StudyNoise.Multiplier(3, 1e-6), -2),
            answers.Where(each => each.People != other).Sum(each => Math.Pow(each.Steps / each.SiteDeviation, 2)), 1e-5));
    }

    [Fact]
    public void A_site_refuses_a_seed_node_that_does_not_pay_for_the_scales()
    {
        (PrivateSource source, PrivateAnswerer[] sites) =
            PrivateTrial.Model("softmax", 3).Prepare(PrivateTrial.Patients(2000, 1), 1);
        static byte[] Overstate(PrivateQuery asked) =>
            (asked with { Scales = asked.Scales is { } scales ? scales with { Left = 1 } : null }).ToBytes();

        var refusal = Assert.Throws<QueryRefusedException>(() => PrivateTrial.Lead(
            source, query => sites.Select(site => site.Answer(Overstate(PrivateQuery.Read(query)), CancellationToken.None))));

        Assert.Contains("exceed the question's epsilon", refusal.Message);
    }

    [Fact]
    public void A_new_leader_gives_the_same_model_at_every_step_and_an_early_end_a_partial_one()
    {
        PrivateTrial trial = PrivateTrial.Model("mlp", 3);
        double[][] rows = PrivateTrial.Patients(1000, seed: 1);
        (PrivateSource first, PrivateAnswerer[] sites) = trial.Prepare(rows, seed: 1);
        PrivateSource Lead() => new(trial.Study, trial.Agreed);
        (byte[] state, List<byte[]?> early) = (first.Start(), []);
        while (Lead().Ask(state) is { } query)
        {
            early.Add(Lead().FinishEarly(state));

            // The failed leader has asked too.
            Array.ForEach(sites, site => site.Answer(query.Body, CancellationToken.None));
            state = Lead().Update(state, sites.Select(site => site.Answer(query.Body, CancellationToken.None))
                .Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => a + b)]));
        }

        Assert.Equal(StudyModels.Find(trial.Run(rows, seed: 1))!.Digest, StudyModels.Find(Read(Lead().Finish(state)))!.Digest);
        Assert.Null(early[1]);
        Assert.Matches(@"^\d+ of 50 steps$", Open(Read(early[30]!)).Card.Partial);
    }

    [Theory]
    [InlineData(Activation.Relu, Loss.CrossEntropy, 3)]
    [InlineData(Activation.Tanh, Loss.BinaryCrossEntropy, 1)]
    [InlineData(Activation.Sigmoid, Loss.MeanSquaredError, 1)]
    internal void A_row_s_gradient_matches_finite_differences(Activation activation, Loss loss, int outputs)
    {
        var spec = ModelSpec.Mlp([5, 4, 3, outputs], activation, loss);
        float[] parameters = spec.Initialise(seed: 3).Values.ToArray();
        RowGradient Load(float[] values)
        {
            var model = new RowGradient(spec, values);
            new[] { 0.5, -1, 2, 0, 1 }.CopyTo(model.Inputs, 0);
            return model;
        }

        double LossAt(int at, float shift) =>
            (loss, Load([.. parameters.Select((value, i) => i == at ? value + shift : value)]).Predict()) switch
        {
            (Loss.CrossEntropy, var margins) => Math.Log(margins.Sum(Math.Exp)) - margins[1],
            (Loss.BinaryCrossEntropy, var margins) => Math.Log(1 + Math.Exp(-margins[0])),
            (_, var margins) => Math.Pow(margins[0] - 1, 2) / 2,
        };
        (RowGradient row, var sum, var total) =
            (Load(parameters), new PersonContribution(parameters.Length), new long[parameters.Length]);

        row.Predict();
        double norm = row.Backpropagate(label: 1);
        row.AddTo(sum, factor: 1);
        sum.MoveTo(total, norm: 100, steps: 1e10);

        Assert.All(total.Index(),
            each => Assert.Equal((LossAt(each.Index, 1e-3f) - LossAt(each.Index, -1e-3f)) / 2e-3, each.Item / 1e8, 1e-3));
        Assert.Equal(norm, Math.Sqrt(total.Sum(value => Math.Pow(value / 1e8, 2))), 1e-6);
    }

    [Fact]
    public void Dense_answers_are_clipped_like_single_values()
    {
        var random = new Random(1);
        (PersonContribution dense, PersonContribution plain, long[] found, long[] expected) =
            (new(19), new(19), new long[19], new long[19]);
        for (int row = 0; row < 2000; row++)
        {
            double[] values =
                random.GetItems<double>([0, 1, -2, 3, random.Next(40) == 0 ? double.PositiveInfinity : 0], random.Next(12));
            int start = random.Next(7);
            dense.AddScaled(start, values, 0.5);
            dense.Add(18, 1);
            values.Index().ToList().ForEach(each => plain.Add(start + each.Index, each.Item / 2));
            plain.Add(18, 1);
            if (random.Next(3) > 0)
            {
                dense.MoveTo(found, norm: 3, steps: 1024);
                plain.MoveTo(expected, norm: 3, steps: 1024);
                Assert.Equal(expected, found);
            }
        }
    }

    private static StudyResult Read(byte[] json) => JsonSerializer.Deserialize(json, ResultJson.Default.StudyResult)!;

    private static SavedModel Open(StudyResult result) => SavedModel.FromBytes(StudyModels.Find(result)!.ToBytes(), "model");

    internal static double LogLoss(double[] predicted, double[][] rows) =>
        predicted.Zip(rows, (chance, row) => -Math.Log(row[0] == 1 ? chance : 1 - chance)).Average();

    /// <summary>Predicts as the command does, from the bytes of the model's file.</summary>
    internal static double[] Predict(StudyResult result, double[][] rows)
    {
        using var directory = new TemporaryDirectory();
        static string Cell(double value) => double.IsNaN(value) ? "" : FormattableString.Invariant($"{value}");
        File.WriteAllLines(directory["new.csv"], rows
            .Select(row => $"{Cell(row[1])},{Cell(row[2])},{Cell(row[3])},{(double.IsNaN(row[4]) ? "" : "abc"[(int)row[4]])}")
            .Prepend("age,sodium,cost,ward"));
        using Scoring scoring = Scoring.Open(Open(result), new PredictionRequest(directory["new.csv"]));
        return [.. scoring.Predictor.Run().Select(row => row.Scores[^1])];
    }
}
