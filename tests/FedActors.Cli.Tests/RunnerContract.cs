using FedActors.Analyses.SavedModels.Inference;
using FedActors.Core.Lifecycle;
using FedActors.Network.Admin;
using FedActors.Runs.Jobs;
using FedActors.Runs.Local;
using FedActors.Runs.Messages;
using FedActors.Runs.Runners;
using FedActors.Runs.Tabular;

namespace FedActors.Cli.Tests;

/// <summary>What every place does with a job, without the command line.</summary>
public abstract class RunnerContract : IDisposable
{
    protected const string RunFile = """
        name = first
        seed = 7
        run { rounds = 2, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
        training { epochs = 1, learning-rate = 0.05 }
        data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 200, test-examples = 50 } }
        """;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("fedactors-runner-");

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public void A_job_reports_each_round_and_saves_the_model_that_one_process_trains()
    {
        RunJob job = WriteJob(RunFile) with { Overrides = new() { Rounds = 3, Settings = ["name=second"] } };
        List<RoundRow> rounds = [];

        using RunHandle run = CreateRunner().Start(job, Cancellation);
        RunResult result = run.Wait(rounds.Add, Cancellation);
        ModelPlace model = run.SaveModel(PathTo("model.safetensors"), Cancellation);

        Assert.Equal(("second", RunOutcome.Finished, 3), (result.Run, result.Outcome, result.CommittedRounds));
        Assert.Equal([1, 2, 3], rounds.Select(round => round.Round));
        Assert.Equal(rounds[^1].Model, model.Digest);
        Assert.Equal(TrainInProcess(job), model.Digest);
        SavedModel saved = SavedModel.Open(PathTo("model.safetensors"));
        Assert.Equal(("second", 3, model.Digest), (saved.Card.RunId, saved.Card.Round, $"{saved.ReadDense().Digest}"));
    }

    public virtual void Dispose()
    {
        _directory.Delete(recursive: true);
        GC.SuppressFinalize(this);
    }

    private protected abstract Runner CreateRunner();

    protected string PathTo(string name) => Path.Combine(_directory.FullName, name);

    private protected RunJob WriteJob(string runFile)
    {
        File.WriteAllText(PathTo("job.conf"), runFile);
        return new RunJob { File = PathTo("job.conf") };
    }

    private string TrainInProcess(RunJob job)
    {
        using RunHandle run = new InProcessRunner(
            LocalStudies.AndTraining, new() { OutputDirectory = PathTo("reference") }, MessageSink.None).Start(job);
        return ((LocalTrainingResult)run.Wait()).Summary.ModelDigest;
    }
}
