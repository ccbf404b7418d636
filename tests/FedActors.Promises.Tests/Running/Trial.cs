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
    public static Trial Run(Kind kind, Problem problem, int? rounds = null, params Fault[] faults) =>
        Run(kind, new TrialPlan(problem, rounds, faults));

    /// <exception cref="BrokenPromiseException">The run has ended without a model.</exception>
    public static Trial Run(Kind kind, TrialPlan plan)
    {
        string name = $"{kind.Name} on {plan}";
        if (kind.Defect is { } defect)
        {
            return new Trial(name, kind, plan.Problem, Run(kind.Plant(null), defect(plan)).Result);
        }

        return Done.Get(name, () =>
        {
            RunResult result = Simulate(kind, plan);
            Promise.Require(result.HasModel, Reason.NoModel, $"{name}: the result has no model.");
            return new Trial(name, kind, plan.Problem, result);
        });
    }

    /// <exception cref="BrokenPromiseException">The job is refused, or the run fails.</exception>
    public static RunResult Simulate(Kind kind, TrialPlan plan)
    {
        bool startsFromInit = plan.Problem.Source == Source.File && !kind.RunsInProgram;
        try
        {
            Run run = startsFromInit ? FolderTrial.Start(kind, plan) : ProgramTrial.Start(kind, plan);
            return run.GetResultAsync(TestContext.Current.CancellationToken).GetAwaiter().GetResult();
        }
        catch (InvalidJobException error)
        {
            throw new BrokenPromiseException(Reason.Refused, $"{kind.Name} on {plan}: {error.Message}");
        }
        catch (RunFailedException error)
        {
            throw new BrokenPromiseException(Reason.NoModel, $"{kind.Name} on {plan}: {error.Message}");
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
}
