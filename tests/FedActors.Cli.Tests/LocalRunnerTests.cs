using FedActors.Analyses.SavedModels.Inference;
using FedActors.Core;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Learning.Predictions;
using FedActors.Runs.Jobs;
using FedActors.Runs.Local;
using FedActors.Runs.Messages;
using FedActors.Runs.Runners;
using FedActors.Runs.Tabular;

namespace FedActors.Cli.Tests;

/// <summary>What this process and the simulator have in common, beyond the contract of all places.</summary>
public abstract class LocalRunnerContract : RunnerContract
{
    [Fact]
    public void A_run_can_be_stopped_but_not_paused_or_steered()
    {
        RunJob job = WriteJob(RunFile) with { Overrides = new() { Rounds = 100_000 } };
        using RunHandle run = CreateRunner().Start(job, Cancellation);

        Assert.Throws<UnsupportedByRunnerException>(() => run.Pause(Cancellation));
        Assert.Throws<UnsupportedByRunnerException>(() => run.Steer(new Steering(UploadsMin: 1), Cancellation));
        Assert.Throws<UsageException>(() => run.SaveModel(PathTo("early.safetensors"), Cancellation));
        Assert.Equal(RunOutcome.Stopped, run.Wait(_ => run.Stop(Cancellation), Cancellation).Outcome);
    }

    [Fact]
    public void A_job_without_a_run_file_is_refused() =>
        Assert.Throws<UnsupportedByRunnerException>(() => CreateRunner().Start(new RunJob { Label = "y" }, Cancellation));

    [Theory]
    [InlineData("model.kind = logistic, data.label = sick, run { rounds = 10, cohort = 3 }")]
    [InlineData("model { kind = trees, trees.count = 5 }, data.label = sick")]
    [InlineData("analysis { kind = glm, family = binomial, formula = \"sick ~ age\" }")]
    public void A_saved_model_scores_a_table_as_a_library_call(string task)
    {
        IEnumerable<string> rows = Enumerable.Range(0, 600).Select(row => (Age: 20 + (row % 60), IsException: row % 11 == 0))
            .Select(row => $"{row.Age},{(row.Age >= 50 != row.IsException ? "yes" : "no")}");
        File.WriteAllLines(PathTo("train.csv"), ["age,sick", .. rows]);
        File.WriteAllLines(PathTo("new.csv"), ["id,age", "young,22", "old,78"]);
        RunJob job = WriteJob(
            $"name = sick\ndata {{ source = csv, csv {{ file = train.csv, confirmed-copies = true }}, centres = 3 }}\n{task}");
        using RunHandle run = CreateRunner().Start(job, Cancellation);
        Assert.Equal(RunOutcome.Finished, run.Wait(cancellation: Cancellation).Outcome);
        run.SaveModel(PathTo("model.safetensors"), Cancellation);

        var request = new PredictionRequest(PathTo("new.csv")) { KeptColumns = ["id"] };
        using Scoring scoring = Scoring.Open(SavedModel.Open(PathTo("model.safetensors")), request);
        Prediction[] predictions = [.. scoring.Predictor.Run()];

        Assert.Equal([("young", "no"), ("old", "yes")], predictions.Select(row => (row.Kept[0], scoring.Classes[row.Class])));
    }
}

public sealed class InProcessRunnerTests : LocalRunnerContract
{
    private protected override Runner CreateRunner() =>
        new InProcessRunner(LocalStudies.AndTraining, new() { OutputDirectory = PathTo("out") }, MessageSink.None);
}

public sealed class SimulationRunnerTests : LocalRunnerContract
{
    private protected override Runner CreateRunner() => new SimulationRunner(LocalStudies.AndTraining, MessageSink.None);
}

/// <summary>The contract compares its model with that of a runner which has the module.</summary>
public sealed class RunnerWithoutModuleTests : RunnerContract
{
    private protected override Runner CreateRunner() =>
        new SimulationRunner(new LocalKinds(new LocalRounds()), MessageSink.None);
}
