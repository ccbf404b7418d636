using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using KMeans;

namespace FedActors.Hosting.Tests;

/// <summary>A node that is unable to do its tasks counts as absent, and the operator learns only the kind of failure.</summary>
public sealed class FailingNodeTests
{
    private const string Declared = "data { source = declared, declared { features = 2, classes = 2 } }";

    // ENOSPC, and ERROR_DISK_FULL.
    private static readonly int DiskFull = OperatingSystem.IsWindows() ? 112 : 28;

    [Fact]
    public async Task A_run_whose_trainers_all_fail_alike_ends_with_the_cause_before_its_attempts_are_used_up()
    {
        await using var federation = new Federation($"{Federation.Trial}run {{ attempts-max = 1000, retry-delay = 100 ms }}\n");
        await federation.SeedAsync(_ => { });
        await federation.WebAsync("anna", 0, new FullTrainer(), Declared);
        await federation.WebAsync("ben", 1, new FullTrainer(), Declared);

        await federation.SaysAsync("the run has failed: anna, ben: its node ran out of disk space");

        Assert.All(federation.Said.Where(said => said.Contains("Jane Doe", StringComparison.Ordinal)),
            said => Assert.StartsWith("Warning: training in round 1 broke", said, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_analysis_waits_for_a_site_that_runs_out_of_memory()
    {
        const string Study = "name = clusters, run.members-min = 3\n"
            + "analysis { kind = k-means, columns = [x], centres = [0, 9] }\n";
        await using var federation = new Federation(Study, "data { source = csv, csv.file = patients.csv }");
        await federation.SeedAsync(seed => seed.AddAnalysis(new KMeansMethod()));
        foreach ((int site, string name) in ((string[])["anna", "ben", "carla"]).Index())
        {
            string table = string.Join('\n', Enumerable.Range(0, 30).Select(row => $"{row + site},{row % 5}").Prepend("x,y"));
            IAnalysisMethod method = name == "carla" ? new ExhaustingMethod() : new KMeansMethod();
            await federation.NodeAsync(name, site, node => node.AddAnalysis(method), table);
        }

        await federation.SaysAsync("carla has failed: its node ran out of memory");
        await federation.SaysAsync("run clusters is waiting for carla");

        Assert.DoesNotContain(federation.Said, said => said.Contains("the run has failed", StringComparison.Ordinal));
    }

    private sealed class FullTrainer : ITrainer
    {
        public long Examples => 100;

        public TrainingOutcome Train(
            TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation) =>
            throw new IOException("No room for Jane Doe.", DiskFull);
    }

    private sealed class ExhaustingMethod : IAnalysisMethod
    {
        private readonly KMeansMethod _method = new();

        public string Kind => _method.Kind;

        public IReadOnlyList<AnalysisSetting> Settings => _method.Settings;

        public AnalysisNeeds Needs(AnalysisSettings settings) => _method.Needs(settings);

        // Parallel work wraps its exceptions.
        public Computation Create(AnalysisSettings settings, Study study) =>
            throw new AggregateException(new InsufficientMemoryException());
    }
}
