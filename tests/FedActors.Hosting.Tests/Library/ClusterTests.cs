using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Runs jobs on hosted members whose rows are objects.</summary>
public sealed class ClusterTests : LibraryTest
{
    private static readonly Job Fixed = Mortality with { Deadline = TimeSpan.FromMinutes(5) };

    [Fact]
    public async Task A_job_gives_on_a_cluster_the_model_of_its_run_file_and_nearly_that_of_this_process()
    {
        await using var federation = new Federation(
            seedRun: "", nodeRun: "node.policy { cell-min-scope = all-sites, permissions = [unmasked-updates] }\n");
        var byRows = new WeightedMean(update => update.Examples);
        await federation.SeedAsync(
            seed => seed.AddStrategy<Damped>().AddSelection(new LeastUsed(2)).AddRule(new MiddleValue()).AddRule(byRows));
        await StartNodesAsync(federation, (node, rows) => node.AddRows(Rows.From(rows)).AddStrategy<Damped>());
        await using ClusterFederation cluster =
            await ClusterFederation.ConnectAsync(federation.IssueOperator(), Log, Cancellation);
        Job[] jobs =
        [
            Fixed, Fixed.WithStrategy<Damped>().WithSelection(new LeastUsed(2)), Fixed.WithRule(new MiddleValue()),
            Job.Classify("Outcome", ModelType.Trees) with { Rounds = 3 }, Job.Glm("Cost ~ Age", GlmFamily.Gaussian),
            Job.Classify("Outcome", ModelType.Auto),
        ];

        foreach ((int number, Job job) in jobs.Index())
        {
            File.WriteAllText(PathOf("job.conf"), (job with { Name = $"file-{number}" }).ToRunFile(sites: 3));
            RunResult remote = await cluster.RunAsync(job with { Name = $"job-{number}" }, Cancellation);
            RunResult ofFile = await cluster.RunAsync(Job.Load(PathOf("job.conf")), Cancellation);
            RunResult local = await RunAsync(job);

            // A node draws its validation rows and batches with other random numbers than a site in this process does.
            Assert.Equal((number, ofFile.Model.Digest), (number, remote.Model.Digest));
            Assert.Equal(local.Round(1).Contributors, remote.Round(1).Contributors);
            Assert.Equal(local.Scores.Keys, remote.Scores.Keys);
            Assert.InRange(Predict(local).Zip(Predict(remote), (first, second) => Math.Abs(first - second)).Average(), 0, 0.05);
        }

        await cluster.RunAsync(Fixed.WithRule(byRows) with { Name = "by-rows", Rounds = 1 }, Cancellation);
        Assert.Equal(["east", "north", "south"], byRows.Seen[0].Updates.Select(update => update.Site));

        var missing = await Assert.ThrowsAsync<InvalidJobException>(
            () => cluster.StartAsync(Fixed.WithSelection(new Broken()), Cancellation));
        Assert.Contains("AddSelection", missing.Message);
        await Assert.ThrowsAsync<ClusterException>(() => cluster.AttachAsync("unknown", Cancellation));
    }

    [Fact]
    public async Task Two_callers_share_one_successor_and_an_analysis_has_none()
    {
        await using var federation = new Federation(seedRun: "", nodeRun: "node.policy.cell-min-scope = all-sites\n");
        await federation.SeedAsync(_ => { });
        await StartNodesAsync(federation, (node, rows) => node.AddRows(Rows.From(rows)));
        await using ClusterFederation cluster =
            await ClusterFederation.ConnectAsync(federation.IssueOperator(), Log, Cancellation);
        await cluster.RunAsync(Job.Classify("Outcome", ModelType.Trees) with { Name = "first", Rounds = 3 }, Cancellation);
        await cluster.RunAsync(Job.Glm("Cost ~ Age", GlmFamily.Gaussian) with { Name = "costs" }, Cancellation);

        RetrainResult[] both =
            await Task.WhenAll(cluster.RetrainAsync("first", Cancellation), cluster.RetrainAsync("first", Cancellation));

        Assert.All(both, month => Assert.Equal(
            ("first-2", "first", RetrainVerdict.Accepted, true),
            (month.Result.Name, month.Predecessor, month.Verdict, month.Result.HasModel)));
        Assert.Equal(both[0].Loss!.Earlier, both[1].Loss!.New, precision: 6);
        var refused = await Assert.ThrowsAsync<InvalidJobException>(() => cluster.RetrainAsync("costs", Cancellation));
        Assert.Contains("trains no model", refused.Message);
    }

    [Fact]
    public async Task A_follower_gets_each_round_once_although_the_leader_is_replaced()
    {
        await using var federation = new Federation(seedRun: "", nodeRun: "");
        IHost seed = await federation.SeedAsync(_ => { });
        await StartNodesAsync(federation, (node, rows) => node.AddRows(Rows.From(rows)));
        await using ClusterFederation cluster =
            await ClusterFederation.ConnectAsync(federation.IssueOperator(), Log, Cancellation);
        await using Run run = await cluster.StartAsync(Fixed with { Rounds = 100_000 }, Cancellation);
        await run.RoundsAsync(Cancellation).FirstAsync(Cancellation);

        await seed.StopAsync(Cancellation);
        await federation.RestartSeedAsync();
        await run.RoundsAsync(Cancellation).FirstAsync(round => round.LeaderEpoch > 1, Cancellation);
        await run.StopAsync(Cancellation);

        RunResult result = await run.GetResultAsync(Cancellation);
        Assert.Equal(Enumerable.Range(1, result.Rounds.Count), result.Rounds.Select(round => round.Number));
        await using Run again = await cluster.AttachAsync(run.Name, Cancellation);
        Assert.Equal(
            (RunEnding.Stopped, result.Model.Digest), (result.Ending, (await again.GetResultAsync(Cancellation)).Model.Digest));
    }

    [Fact]
    public async Task Each_run_queries_in_its_own_scope_under_the_site_s_policy_and_log()
    {
        await using var federation = new Federation(seedRun: "", nodeRun: "node.policy.permissions = [unmasked-updates]\n");
        await federation.SeedAsync(seed => seed.AddSelection(new Broken()));
        List<Records> scopes = [];
        await StartNodesAsync(
            federation, (node, rows) => node.AddRows((Records records) => records.Read(rows), dataSet: "ward"),
            services => services.AddScoped(_ => new Records(scopes)));
        await using ClusterFederation cluster =
            await ClusterFederation.ConnectAsync(federation.IssueOperator(), Log, Cancellation);
        Job job = Fixed.With("data.set", "ward");

        await cluster.RunAsync(job with { Name = "allowed" }, Cancellation);
        var refused = await Assert.ThrowsAsync<RunFailedException>(
            () => cluster.RunAsync(
                job.With("data.where", "Age + 1 > Cost").With("run.wait-max", "1s") with { Name = "refused" }, Cancellation));
        var broken = await Assert.ThrowsAsync<RunFailedException>(
            () => cluster.RunAsync(job.WithSelection(new Broken()) with { Name = "broken" }, Cancellation));

        Assert.InRange(scopes.Count, 6, 30);
        Assert.Contains("expressions", refused.Message);
        Assert.Contains("no night shift", broken.Message);
        Assert.Contains("allowed", RunCommand("site", "log", "--kit", Path.Combine(federation.Directory, "kits", "north")));
    }

    [Fact]
    public async Task Nodes_agree_on_the_slots_of_a_vector_and_on_local_time_or_are_named()
    {
        await using var federation = new Federation(seedRun: "", nodeRun: "");
        await federation.SeedAsync(_ => { });
        foreach ((int number, string name) in Patient.Hospitals.Index())
        {
            var midnight = new DateTimeOffset(2025, 1, 1, 0, 0, 0, TimeSpan.FromHours(8 * (number - 1)));
            var shifts = Patient.Draw(number).Select(row => new
            {
                At = midnight.AddHours(row.Age), Scan = new[] { row.BloodPressure }, Cost = (row.Age % 24) + (row.Cost % 1),
            });
            var view = new RowsTests.PatientView(Patient.Draw(number), ["one", name == "south" ? "weight" : "age"]);
            await federation.NodeWithAsync(
                name, number, _ => { }, node => node.AddRows(Rows.From(view)).AddRows(Rows.From(shifts), dataSet: "shifts"));
        }

        await using ClusterFederation cluster =
            await ClusterFederation.ConnectAsync(federation.IssueOperator(), Log, Cancellation);
        Job job = Job.Regress("Cost", ModelType.Auto);

        FederatedModel model = (await cluster.RunAsync(job.With("data.set", "shifts"), Cancellation)).Model;
        await using Run waiting = await cluster.StartAsync(Job.Regress("Cost") with { Name = "slots" }, Cancellation);

        Assert.InRange(model.Predict("""{"at": "2025-01-03T15:00:00+08:00", "scan": [120]}""").Value!.Value, 14, 17);
        Assert.Contains("the model needs 1", model.Predict("""{"at": null, "scan": [120, 80]}""").Problem);
        await federation.SaysAsync("\"weight\" in slot 1 at south");
    }

    [Fact]
    public async Task A_missing_kit_is_a_cluster_exception() =>
        await Assert.ThrowsAsync<ClusterException>(() => ClusterFederation.ConnectAsync(PathOf("none"), Log, Cancellation));

    private static IEnumerable<double> Predict(RunResult result) =>
        result.Model.PredictAll(Patient.Draw(9)).Select(row => row.Scores[0]);

    private static async Task StartNodesAsync(
        Federation federation, Action<FedActorsOptions, List<Patient>> configure, Action<IServiceCollection>? add = null)
    {
        foreach ((int number, string name) in Patient.Hospitals.Index())
        {
            await federation.NodeWithAsync(name, number, add ?? (_ => { }), node => configure(node, Patient.Draw(number)));
        }
    }

    /// <summary>Adds itself to the list when its scope ends.</summary>
    private sealed class Records(List<Records> disposed) : IDisposable
    {
        private bool _isDisposed;

        public IEnumerable<Patient> Read(List<Patient> rows) => rows.Where(_ => !_isDisposed);

        public void Dispose()
        {
            lock (disposed)
            {
                _isDisposed = true;
                disposed.Add(this);
            }
        }
    }
}
