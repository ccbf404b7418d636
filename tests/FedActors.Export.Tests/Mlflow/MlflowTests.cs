using FedActors.Core.Metrics;
using FedActors.Core.Payloads;
using FedActors.Export.Receivers;
using FedActors.Federation.Configuration;
using Shared;

namespace FedActors.Export.Tests.Mlflow;

/// <summary>Tests that one run maps to one MLflow run, across leaders and tracking server outages.</summary>
public sealed class MlflowTests
{
    [Fact]
    public void A_run_leaves_settings_metrics_end_and_model()
    {
        using var server = new MlflowMock();
        var run = new ToldRun();
        Export(server, run, 3, Of(server, ("MLFLOW_EXPERIMENT_NAME", "hospitals"), ("MLFLOW_TRACKING_USERNAME", "olga"), ("MLFLOW_TRACKING_PASSWORD", "secret")));
        MlflowRun kept = server.Runs.Single();
        Assert.Equal(("trial", "FINISHED", "digest"), (kept.Name, kept.Status, kept.Tags["fedactors.model"]));
        Assert.Equal(["hospitals"], server.Experiments);
        Assert.Equal(["Basic b2xnYTpzZWNyZXQ="], server.Credentials);
        Assert.Equal(("2", "trial"), (kept.Parameters["run.cohort"], kept.Parameters["name"]));
        Assert.Equal([("accuracy", 1, 0.01), ("accuracy", 2, 0.02), ("accuracy", 3, 0.03)], kept.Metrics.Where(metric => metric.Key == "accuracy"));
        Assert.Equal([("site_seconds/site-4", 1, 2.5), ("site_seconds/site-4", 2, 2.5), ("site_seconds/site-4", 3, 2.5)], kept.Metrics.Where(metric => metric.Key == "site_seconds/site-4"));
    }

    [Theory]
    [InlineData(1500, false)]
    [InlineData(0, true)]
    public void A_run_is_finished_at_a_server_that_is_slow_or_takes_no_figures(int delayMilliseconds, bool refusesMetrics)
    {
        using var server = new MlflowMock { Delay = TimeSpan.FromMilliseconds(delayMilliseconds), RefusesMetrics = refusesMetrics };
        var run = new ToldRun();
        using (RunExports exports = RunExports.Of(new ExportOptions(), name => name == "MLFLOW_TRACKING_URI" ? server.Address : null, _ => { }))
        {
            exports.Begin(run.Exported());
            run.Tell(exports, 2);
            exports.End(ExportOutcome.Done, "digest");
        }

        Assert.Equal("FINISHED", server.Runs.Single().Status);
        Assert.Equal(refusesMetrics ? [] : [1, 2], server.Runs.Single().StepsOf("loss"));
    }

    [Fact]
    public void The_exported_models_figures_name_its_round_and_rows_and_follow_further_sites()
    {
        using var server = new MlflowMock();
        var run = new ToldRun();
        using (RunExports exports = RunExports.Of(new ExportOptions(), name => name == "MLFLOW_TRACKING_URI" ? server.Address : null, _ => { }))
        {
            exports.Begin(run.Exported());
            run.Tell(exports, 3);
            exports.Judge(2, new ModelMetrics { Examples = 40, Accuracy = 0.5 });
            exports.End(ExportOutcome.Done, "digest");
            exports.Judge(2, new ModelMetrics { Examples = 90, Accuracy = 0.75 });
        }

        Assert.Equal(
            [("exported_accuracy", 2, 0.75), ("exported_round", 2, 2), ("exported_rows", 2, 90)], server.Runs.Single().Metrics.TakeLast(3));
    }

    [Fact]
    public void A_scripts_metrics_get_names_that_the_server_takes_and_the_round_of_their_model()
    {
        using var server = new MlflowMock();
        var run = new ToldRun();
        string[] names = ["val/dice", "seconds", "精度", "損失"];
        var metrics = new Core.Rounds.RoundMetrics { Named = [.. names.Select(name => new NamedMetric(name, MetricKind.Mean, 1, 2))], TestedSites = 2 };
        using (RunExports exports = RunExports.Of(new ExportOptions(), name => name == "MLFLOW_TRACKING_URI" ? server.Address : null, _ => { }))
        {
            exports.Begin(run.Exported());
            run.Tell(exports, 1);
            exports.Observe(default, new Core.Rounds.RunEvent.RoundCommitted(run.Commit() with { Metrics = metrics }));
            exports.JudgeNamed(2, metrics.Named.ByLabel());
        }

        MlflowRun kept = server.Runs.Single();
        Assert.All(["val.dice", "metric_seconds"], key => Assert.Equal([1, 2], kept.StepsOf(key)));
        Assert.Equal(names.Length, kept.Metrics.Count(metric => metric.Key.StartsWith("exported_", StringComparison.Ordinal)));
        Assert.All(kept.Metrics, metric => Assert.Matches("^[-A-Za-z0-9_./]+$", metric.Key));
    }

    [Fact]
    public void Another_seed_goes_on_with_the_same_run()
    {
        using var server = new MlflowMock();
        var run = new ToldRun();
        Export(server, run, 3, Of(server), ExportOutcome.Stopped);
        Assert.Equal("KILLED", server.Runs.Single().Status);
        run.Commit();
        Export(server, run, 2, Of(server, ("MLFLOW_TRACKING_TOKEN", "token")));
        Assert.Equal("FINISHED", server.Runs.Single().Status);
        Assert.Equal([1, 2, 3, 4, 5, 6], server.Runs.Single().StepsOf("loss"));
        Assert.Contains("Bearer token", server.Credentials);
    }

    [Fact]
    public void More_rounds_than_a_request_may_have_come_in_several()
    {
        using var server = new MlflowMock();
        Export(server, new ToldRun(), 1200, Of(server));
        Assert.Equal(Enumerable.Range(1, 1200), server.Runs.Single().StepsOf("accuracy"));
    }

    [Fact]
    public void A_server_that_comes_late_has_all_rounds_and_its_absence_is_said_once()
    {
        int port = FreePorts.Take();
        var said = new List<string>();
        var run = new ToldRun();
        using RunExports exports = RunExports.Of(new ExportOptions(), name => name == "MLFLOW_TRACKING_URI" ? $"http://olga:secret@127.0.0.1:{port}" : null, said.Add);
        exports.Begin(run.Exported());
        run.Tell(exports, 5);
        Assert.True(SpinWait.SpinUntil(() => exports.Alarms.Any(), TimeSpan.FromSeconds(20)));
        using var server = new MlflowMock(port);
        run.Tell(exports, 1);
        exports.End(ExportOutcome.Done, "digest");
        Assert.True(SpinWait.SpinUntil(() => server.Ends > 0, TimeSpan.FromSeconds(60)));
        Assert.Equal([1, 2, 3, 4, 5, 6], server.Runs.Single().StepsOf("accuracy"));
        Assert.Contains($"http://127.0.0.1:{port}", Assert.Single(said), StringComparison.Ordinal);
        Assert.DoesNotContain("secret", said[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("file:///srv/mlruns")]
    [InlineData("databricks")]
    [InlineData("http://localhost:1/rest-of-a-password@127.0.0.1:1")]
    public void An_address_that_is_no_server_is_told_and_nobody_is_asked(string address)
    {
        var said = new List<string>();
        using RunExports exports = RunExports.Of(new ExportOptions(), name => name == "MLFLOW_TRACKING_URI" ? address : null, said.Add);
        Assert.Contains("MLFLOW_TRACKING_URI", Assert.Single(said), StringComparison.Ordinal);
        Assert.Empty(exports.Alarms);
    }

    [Fact]
    public void A_run_goes_to_the_workspace_and_the_numbered_experiment_that_the_environment_names()
    {
        using var server = new MlflowMock { Experiments = { "Default", "hospitals" } };
        Export(server, new ToldRun(), 1, Of(server, ("MLFLOW_EXPERIMENT_ID", "1"), ("MLFLOW_WORKSPACE", "north")));
        Assert.Equal(("1", "north"), (server.Runs.Single().Experiment, server.Workspaces.Single()));
    }

    [Theory]
    [InlineData("", "7", "", "MLFLOW_EXPERIMENT_ID is 7, but there is no such experiment")]
    [InlineData("", "0", "banks", "set only one of them")]
    [InlineData("", "", "old", "the experiment \"old\" has been deleted")]
    [InlineData("/experiments", "", "", "the address is not an MLflow tracking server")]
    public void A_place_that_takes_no_run_is_an_alarm_that_names_the_cause(string path, string id, string name, string words)
    {
        using var server = new MlflowMock { Experiments = { "Default", "old" }, DeletedExperiment = "old" };
        Func<string, string?> others = Of(server, ("MLFLOW_EXPERIMENT_ID", id), ("MLFLOW_EXPERIMENT_NAME", name));
        using RunExports exports = RunExports.Of(new ExportOptions(), variable => variable == "MLFLOW_TRACKING_URI" ? server.Address + path : others(variable), _ => { });
        exports.Begin(new ToldRun().Exported());
        exports.End(ExportOutcome.Done, "digest");
        Assert.True(SpinWait.SpinUntil(() => exports.Alarms.Any(), TimeSpan.FromSeconds(60)));
        Assert.Contains(words, exports.Alarms.Single(), StringComparison.Ordinal);
        Assert.Empty(server.Runs);
    }

    [Fact]
    public void A_run_that_somebody_deletes_there_does_not_hold_up_the_next()
    {
        using var server = new MlflowMock();
        using RunExports exports = RunExports.Of(new ExportOptions(), Of(server), _ => { });
        ToldRun first = new(), second = new("other");
        exports.Begin(first.Exported());
        first.Tell(exports, 1);
        Assert.True(SpinWait.SpinUntil(() => server.Runs.Count > 0, TimeSpan.FromSeconds(60)));
        lock (server.Runs)
        {
            server.Runs[0].IsDeleted = true;
        }

        first.Tell(exports, 1);
        exports.End(ExportOutcome.Done, "digest");
        exports.Begin(second.Exported());
        second.Tell(exports, 2);
        exports.End(ExportOutcome.Done, "digest");
        Assert.True(SpinWait.SpinUntil(() => server.Ends > 0, TimeSpan.FromSeconds(60)));
        Assert.Equal([1, 2], server.Runs[1].StepsOf("loss"));
    }

    private static Func<string, string?> Of(MlflowMock server, params (string Name, string Value)[] more) =>
        name => name == "MLFLOW_TRACKING_URI" ? server.Address : more.FirstOrDefault(variable => variable.Name == name).Value;

    private static void Export(
        MlflowMock server, ToldRun run, int rounds, Func<string, string?> environment, ExportOutcome outcome = ExportOutcome.Done)
    {
        using RunExports exports = RunExports.Of(new ExportOptions(), environment, trouble => Assert.Fail(trouble));
        exports.Begin(run.Exported());
        run.Tell(exports, rounds);
        int ends = server.Ends;
        exports.End(outcome, "digest");

        // An exiting process waits only briefly for the server, so the request may arrive later.
        Assert.True(SpinWait.SpinUntil(() => server.Ends > ends, TimeSpan.FromSeconds(60)));
    }
}
