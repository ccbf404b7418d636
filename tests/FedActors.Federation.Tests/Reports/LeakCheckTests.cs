using FedActors.Configuration.Options;
using FedActors.Core.Findings;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Core.Vectors;
using FedActors.Federation.SiteEvaluation;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Learning.Tabular;
using FedActors.Reports.Summaries;
using FedActors.Reports.Tabular.Studies;
using FedActors.Reports.Views;

namespace FedActors.Federation.Tests.Reports;

public sealed class LeakCheckTests : IDisposable
{
    private const int Rounds = 15;

    private readonly string _directory = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("logistic", "number", 600)]
    [InlineData("logistic", "number", 60)]
    [InlineData("softmax", "word", 600)]
    [InlineData("mlp", "number", 600)]
    [InlineData("mlp", "word", 600)]
    [InlineData("linear", "bill", 600)]
    [InlineData("mlp", "bill", 600)]
    public void A_column_that_gives_the_label_away_is_named_from_test_figures_and_from_the_training_loss(string kind, string leak, int rows)
    {
        (LeakWarning? tested, LeakWarning? trained) = Train(kind, isRegression: leak == "bill", leak, rows, risk: 0.5);

        Assert.Matches(@"the model of round \d+ is nearly perfect", tested!.Finding);
        Assert.All([tested, trained!], warning => Assert.Contains("`data.ignored = [\"after stay\"]`", warning.Fix, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("logistic", false, 0.5)]
    [InlineData("logistic", false, 0.002)]
    [InlineData("mlp", false, 0.5)]
    [InlineData("linear", true, 0.5)]
    [InlineData("mlp", true, 0.5)]
    public void An_ordinary_model_gets_no_warning_although_one_column_matters_most_or_a_class_is_rare(string kind, bool isRegression, double risk) =>
        Assert.Equal((null, null), Train(kind, isRegression, leak: null, rows: 1500, risk));

    private (LeakWarning? Tested, LeakWarning? Trained) Train(string kind, bool isRegression, string? leak, int rows, double risk)
    {
        var random = new Random(rows);
        File.WriteAllLines(Path.Combine(_directory, "t.csv"), ["age,pulse,ward,after stay,outcome", .. Enumerable.Range(0, rows).Select(Row)]);
        FederationOptions options = Texts.Options($$"""
            run { rounds = {{Rounds}}, cohort = 2 }, model.kind = {{kind}}, training { epochs = 10, batch-size = 10 }
            data { source = csv, centres = 2, csv { file = "t.csv", label = outcome, regression = {{(isRegression ? "true" : "false")}} } }
            """);
        FederatedTask task = FederatedTask.Create(options, _directory);
        (MemoryJournal journal, MemoryModelStore models, RunLog log) = (new(), new(), new(() => 0));
        RunEnd end = InProcessFederation.Run(options, task, journal, models, log, TestContext.Current.CancellationToken);
        ModelVector model = models.Find(end.Model)!;
        RunSummary summary =
            new UnscoredRun(options.Run, task, log, end, log.Summarise("t", options.Run, end, 0, 1), model).Score();
        RoundRecord last = journal.Last(options.Run.RunId)!;
        var evidence = new ModelEvidence(options.Run) { Last = last with { Metrics = new RoundMetrics(last.Metrics.TrainLoss) } };
        ModelFacts running = new NetworkFit(
            new ModelFacts(evidence, task.Card, IsFinal: false), () => ColumnReliance.Measure(task.Card, () => model)).Complete();
        Assert.Equal(summary.Leak, summary.Quality!.Findings?.OfType<Finding.LabelLeak>().SingleOrDefault()?.ToWarning());
        return (summary.Leak, ModelResult.Assess(running, partialCause: null).Leak);

        string Row(int row)
        {
            (int age, int pulse) = (random.Next(20, 90), random.Next(50, 120));
            double signal = ((age - 55) / 10.0) + ((pulse - 85) / 40.0), value = signal + (3 * random.NextDouble());
            bool isIll = random.NextDouble() < 1 / (1 + ((1 - risk) / risk * Math.Exp(-signal)));
            object after = leak switch
            {
                "number" => isIll ? random.Next(5, 30) : 0,
                "word" => isIll ? "hospice" : "home",
                "bill" => (int)(1000 + (100 * value)),
                _ => random.Next(30),
            };
            return FormattableString.Invariant($"{age},{pulse},{"abc"[row % 3]},{after},{(isRegression ? (object)value : isIll ? "yes" : "no")}");
        }
    }
}
