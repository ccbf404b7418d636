using FedActors.Configuration.Options;
using FedActors.Core.Clients;
using FedActors.Core.Findings;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Selection;
using FedActors.Core.Training;
using FedActors.Core.Vectors;
using FedActors.Federation.SiteEvaluation;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tabular;
using FedActors.Federation.Tasks;
using FedActors.Learning.Predictions;
using FedActors.Reports.Summaries;

namespace FedActors.Federation.Tests.Centres;

public sealed class SiteModelsTests : IDisposable
{
    private const int Rounds = 3;

    private readonly string _directory = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

    public void Dispose()
    {
        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    [Theory]
    [InlineData("fedper", true)]
    [InlineData("ditto", false)]
    [InlineData("reptile", false)]
    [InlineData("reptile", false, "training.example-privacy.noise-multiplier = 1")]
    public void A_site_alone_finds_what_a_survey_of_all_finds_and_has_its_own_model_as_a_file(
        string strategy, bool isPartial, string privacy = "")
    {
        FederationOptions options = Texts.Options($$"""
            name = "a/b"
            strategy.name = {{strategy}}
            {{privacy}}
            run { rounds = {{Rounds}}, cohort = 4 }
            model { kind = mlp, hidden = [6] }
            data { source = blobs, centres = 4 }
            partition { kind = pathological, classes-per-centre = 2, test-share = 0.3 }
            """);
        FederatedTask task = FederatedTask.Create(options);
        var journal = new MemoryJournal();
        var models = new MemoryModelStore();
        var log = new RunLog(() => 0);
        RunEnd end = InProcessFederation.Run(options, task, journal, models, log, TestContext.Current.CancellationToken);
        ModelVector last = models.Find(end.Model)!;
        CentresSummary all = CentreSurvey.Take(task, new ParticipationBook(), last, null, threads: 1, new PersonalModels(options.Run, Rounds, journal.MemoryOf));
        var client = new ClientId(2);
        var site = new SiteModels(new LocalCentre(task.TrainerOf(client)) { Memory = journal.MemoryOf(client) }, task.EvaluatorOf(client), _directory) { Card = task.Card };

        Assert.True(site.HasWork(options.Run.Local));
        CentreReport found = site.Judge(
            "a/b", new RoundNumber(Rounds), end.Model, last,
            new TrainingTask(options.Seed, new RoundNumber(1), client, options.Run.Local),
            needsStatistics: null, TestContext.Current.CancellationToken);

        CentreRow row = all.Rows[client.Value];
        Assert.Equal((row.Accuracy, row.Loss, row.PersonalAccuracy, row.PersonalLoss), (found.Accuracy, found.Loss, found.PersonalAccuracy, found.PersonalLoss));
        Assert.Equal(isPartial, found.Accuracy is null);
        Assert.Equal(isPartial, log.Rows[^1].EvaluatedAccuracy is null);
        using FileStream file = File.OpenRead(site.PathOf("a/b"));
        ModelVector own = SafetensorsReader.ReadModel(file, last.Shape, "own");
        Assert.Equal(found.PersonalAccuracy, task.EvaluatorOf(client)!.Evaluate(own.Memory).Accuracy);
        IReadOnlyDictionary<string, string> notes = SafetensorsReader.ReadNotes(file, "own");
        Assert.Equal(("a/b", $"{Rounds}", end.Model.ToString(), strategy), (notes["run"], notes["round"], notes["global_model"], notes["strategy"]));
        Assert.Equal(own.Values, TrainedModel.Open(site.PathOf("a/b")).Parameters.Values);
    }

    [Fact]
    public void Where_there_is_one_model_and_nothing_to_test_it_on_there_is_no_work()
    {
        FederationOptions options = Texts.Options("data { source = blobs, centres = 2 }, run.cohort = 2");
        FederatedTask task = FederatedTask.Create(options);

        Assert.False(new SiteModels(new LocalCentre(task.TrainerOf(new ClientId(0))), null, _directory).HasWork(options.Run.Local));
    }
}
