using FedActors.Core.Edges;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Promises.Tests.Running;

/// <summary>A simulated run of a kind on a problem. Checks that ask for the same run share it.</summary>
internal sealed class Trial(string name, Kind kind, Problem problem, RunResult result)
{
    private static readonly Memo<Trial> Done = new();

    public Problem Problem => problem;

    public RunResult Result => result;

    /// <summary>The model's predictions of the fresh rows.</summary>
    public double[][] Predictions => field ??= kind.Predict(FederatedModel.Load(ModelFile), problem);

    public string ModelFile => field ??= Save();

    /// <param name="rounds">Null to leave them to the run.</param>
    /// <exception cref="BrokenPromiseException">The run has ended without a model.</exception>
    public static Trial Run(Kind kind, Problem problem, int? rounds = null, params Fault[] faults)
    {
        string[] stated = rounds is null ? [] : [$"{rounds} rounds"];
        string name = string.Join(", ", [$"{kind.Name} on {problem.Name}", .. stated, .. faults.Select(fault => $"{fault}")]);
        return Done.Get(name, () => Simulate(name, kind, problem, kind.CreateJob(problem) with { Rounds = rounds }, faults));
    }

    /// <inheritdoc cref="Run"/>
    public static Trial Simulate(string name, Kind kind, Problem problem, Job job, params Fault[] faults)
    {
        Site CreateSite(SiteRows rows)
        {
            Site site = SiteSources.Create(problem, rows) with { Noise = new SeededNoise($"{problem.Name} {rows.Name}") };
            return faults.Aggregate(site, (changed, fault) => fault.Apply(changed));
        }

        var federation = new SimulatedFederation(problem.Sites.Select(CreateSite)) { Logger = NullLogger.Instance };
        foreach (Fault fault in faults.Where(fault => fault.Kind == FaultKind.KilledLeader))
        {
            federation = federation.KillLeader(fault.Round);
        }

        try
        {
            RunResult result = federation.RunAsync(job, TestContext.Current.CancellationToken).GetAwaiter().GetResult();
            Promise.Require(result.HasModel, Reason.NoModel, $"{name}: the result has no model.");
            return new Trial(name, kind, problem, result);
        }
        catch (RunFailedException error)
        {
            throw new BrokenPromiseException(Reason.NoModel, $"{name}: {error.Message}");
        }
    }

    /// <summary>Runs a job that only scores a saved model.</summary>
    /// <exception cref="BrokenPromiseException">The job is refused.</exception>
    public static RunResult Score(Problem problem, Job job)
    {
        var federation =
            new SimulatedFederation(
                problem.Sites.Select(rows => SiteSources.Create(problem, rows))) { Logger = NullLogger.Instance };
        try
        {
            return federation.RunAsync(job, TestContext.Current.CancellationToken).GetAwaiter().GetResult();
        }
        catch (InvalidJobException error)
        {
            throw new BrokenPromiseException(Reason.Refused, error.Message);
        }
    }

    /// <summary>Returns the first finding that names all of these sites, columns or settings, or null.</summary>
    public RunFinding? FindNaming(params string[] names) =>
        result.Findings.FirstOrDefault(finding => names.All(each => finding.Message.Contains(each, StringComparison.Ordinal)));

    public override string ToString() =>
        $"{name} ({result.Ending} after {result.Rounds.Count} rounds; model of round {result.ModelRound ?? result.Rounds.Count}; "
        + $"findings: {string.Join(", ", result.Findings.Select(finding => finding.Kind).Distinct().DefaultIfEmpty("none"))})";

    private string Save()
    {
        string path = Scratch.CreatePath("model.safetensors");
        result.Model.Save(path);
        return path;
    }

    private sealed class SeededNoise(string purpose) : ISecretRandomness
    {
        private readonly Random _random = Draws.Start(1, purpose);

        public void Fill(Span<byte> destination) => _random.NextBytes(destination);
    }
}
