using System.Globalization;
using FedActors.Bench.Harness;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Edges;
using FedActors.Core.Rounds;
using FedActors.Data.Examples;
using FedActors.Data.Names;
using FedActors.Data.Schemas;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Hocon;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using FedActors.Learning.Training;
using FedActors.Reports.Summaries;

namespace FedActors.Bench.Learning;

/// <summary>
/// Compares accuracy on the four hospitals' heart disease data, averaged over five random seeds, with published results.
/// </summary>
internal static class HeartBench
{
    private const string Absent = "heart-disease with its published split was not found: set FEDACTORS_DATA to the directory "
        + "that contains it";

    // The tolerance, in percentage points, for the sampling variation of five random seeds.
    private const double LuckMax = 0.5;

    private static readonly int[] Seeds = [42, 43, 44, 45, 46];

    /// <summary>Uses FLamby's configuration: 15 rounds of 100 batches of 4 rows in each hospital.</summary>
    public static void Published(BenchReport report)
    {
        if (HeartHospitals.Find() is not { } directory)
        {
            report.Peer("heart disease in four hospitals", null, "%", Absent);
            return;
        }

        var hospitals = new HeartHospitals(directory);
        Compare(report, hospitals, "FedAvg", 74.8, [73.1, 71.9, 65.0, 64.0], "training.learning-rate = 0.001, strategy.name = fedavg");
        Compare(report, hospitals, "FedYogi", 77.9, [76.0, 75.3, 73.8, 67.6],
            "training.learning-rate = 0.003162, strategy { name = fedyogi, server-learning-rate = 0.01, fedyogi { beta1 = 0.9, beta2 = 0.999, tau = 1e-8 } }");
    }

    /// <summary>Uses the unmodified files, with schema agreement and default settings.</summary>
    public static void AsFound(BenchReport report)
    {
        if (HeartHospitals.Find() is not { } directory)
        {
            report.Peer("the hospitals' files as downloaded", null, "%", Absent);
            return;
        }

        (SiteSets stages, Schema schema) = HeartTables.Read(directory);
        report.Peer("trained on all hospitals' rows in one place, as published by FLamby", 79.5, "%", Listed([78.3, 76.4, 75.0, 64.4]));
        report.Ours("files as downloaded: predicting the disease stage, all test rows", Accuracy(stages.PooledTest, Train(stages, "")), "%", note: $"{schema.Label.Classes.Count} classes, {schema.FeatureCount} features");
        (SiteSets sick, _) = HeartTables.Read(directory, [.. new[] { "2", "3", "4" }.Select(stage => new Spelling(stage, "1") { Column = "c14" })]);
        ReadOnlyMemory<float>[] models = Train(sick, "");
        report.Ours("with one setting that maps all disease stages to sick", Accuracy(sick.PooledTest, models), "%", note: ByHospital(sick, models));
    }

    private static void Compare(BenchReport report, HeartHospitals hospitals, string name, double published, double[] byHospital, string settings)
    {
        ReadOnlyMemory<float>[] models = Train(hospitals.Sets, $$"""
            run.rounds = 15
            model { kind = logistic, initialisation = pytorch }
            training { automatic = false, batch-size = 4, epochs = 1000, steps-max = 100 }
            aggregation.encryption = none
            {{settings}}
            """);
        report.Peer($"{name}, all test rows, as published by FLamby", published, "%", Listed(byHospital));
        report.Ours($"{name}, all test rows", Accuracy(hospitals.TestInOneScale, models), "%", atLeast: published - LuckMax, note: ByHospital(hospitals.Sets, models));
        report.Ours($"{name}, all test rows, scaled per hospital", Accuracy(hospitals.Sets.PooledTest, models), "%");
    }

    private static ReadOnlyMemory<float>[] Train(SiteSets sets, string settings) => [.. Seeds.Select(seed => Train(sets, seed, settings))];

    private static ReadOnlyMemory<float> Train(SiteSets sets, int seed, string settings)
    {
        FederationOptions options = TabularSettings.Reader.ReadAlone(new ConfigSection(HoconDocument.ParseText($$"""
            name = heart, seed = {{seed}}
            run.cohort = {{sets.Train.Count}}
            data { source = declared, centres = {{sets.Train.Count}} }
            {{settings}}
            """, "heart")));
        var models = new MemoryModelStore();
        RunEnd end = InProcessFederation.Run(options, FederatedTask.FromExamples(options, sets), new MemoryJournal(), models, new RunLog(() => 0), CancellationToken.None);
        return models.Find(end.Model)!.Memory;
    }

    private static string ByHospital(SiteSets sets, ReadOnlyMemory<float>[] models) => Listed([.. sets.Test.Select(rows => Accuracy(rows, models))]);

    private static string Listed(double[] byHospital) =>
        string.Join(", ", HeartHospitals.Names.Zip(byHospital, (name, accuracy) => string.Create(CultureInfo.InvariantCulture, $"{name} {accuracy:0.0}")));

    private static double Accuracy(ExampleSet rows, ReadOnlyMemory<float>[] models)
    {
        // A logistic model has one output for two classes.
        ModelSpec spec = models[0].Length == rows.FeatureCount + 1 ? ModelSpec.LogisticRegression(rows.FeatureCount) : ModelSpec.SoftmaxRegression(rows.FeatureCount, rows.ClassCount);
        return 100 * models.Average(model => new ManagedEvaluator(spec, rows).Evaluate(model).Accuracy!.Value);
    }
}
