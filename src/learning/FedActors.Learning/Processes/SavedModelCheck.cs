using static FedActors.Learning.Processes.TrainerMessage;

namespace FedActors.Learning.Processes;

/// <summary>
/// Checks that a fresh module with a model file's tensors gives the outputs of the module that the run trains and scores. Both
/// run in the site's trainer, on a few of the site's rows. Thread-safe.
/// </summary>
internal sealed class SavedModelCheck(TrainerProcesses processes)
{
    private const int Rows = 8;
    private const double Tolerance = 1e-3;

    private const string Verdict = "a fresh module with the tensors of a model file does not give the outputs of the trained one";

    // For each site, the unsaved values that made no difference at its last check.
    private readonly ConcurrentDictionary<int, IReadOnlyList<string>> _harmless = new();

    /// <summary>Checks after a task, so that a run ends in its first round if no file could hold its model.</summary>
    /// <param name="examples">The site's examples; null if the trainer loads them.</param>
    /// <exception cref="TrainerException">The outputs differ.</exception>
    public void RequireAfterTask(
        TrainerLease lease, int site, ExampleSet? examples, int round, Trained trained, ReadOnlySpan<float> model)
    {
        if (trained.Unsaved is not [_, ..] names)
        {
            return;
        }

        // A counter or a cache changes in every task, so the check is repeated ever more rarely.
        bool isDue = int.IsPow2(round) || round == processes.Rounds();
        if (!isDue && _harmless.TryGetValue(site, out IReadOnlyList<string>? known) && known.SequenceEqual(names))
        {
            return;
        }

        _harmless.TryRemove(site, out _);
        if (FindDifference(lease, site, examples, model, file: null) is { } difference)
        {
            string flaw = $"{Verdict}, because no file holds {TrainerAnswers.Printable(TensorPatterns.Some(names, 5))} "
                + $"({difference}). Register what the outputs depend on as a persistent buffer, and change it in place";
            throw new TrainerException(flaw, isOver: false, told: Verdict) { Kind = TrainerFailure.Unsaved };
        }

        _harmless[site] = names;
    }

    /// <summary>Checks the file that a local run has written.</summary>
    /// <exception cref="MalformedInputException">The outputs differ.</exception>
    public void RequireFile(int site, ExampleSet? examples, ReadOnlySpan<float> model, string file)
    {
        // The constructor of a fresh module would load an omitted base a second time.
        if (!processes.Ready.LoadsFreshModule || processes.IsConfined || new WeightsFile(file).Roles is { OmitsBase: true })
        {
            return;
        }

        string? difference;
        try
        {
            using TrainerLease lease = processes.Take(null, CancellationToken.None, site);
            difference = FindDifference(lease, site, examples, model[..processes.Shape.Dimension], Path.GetFullPath(file));
        }
        catch (TrainerException error)
        {
            throw new MalformedInputException(file, $"the model is saved, but cannot be checked: {error.Message.TrimEnd('.')}.");
        }

        if (difference is not null)
        {
            throw new MalformedInputException(file, $"{Verdict} ({difference}). Keep all that the outputs depend on in "
                + "parameters and persistent buffers that the run sends, and train again.");
        }
    }

    /// <summary>Prefers the predictions, because a loss can depend on settings of the task, and a metric can be a time.</summary>
    private static double[] ListOutputs((Evaluated Result, float[] Answers) found) => found switch
    {
        { Answers: [_, ..] answers } => [.. answers.Select(answer => (double)answer)],
        { Result.Loss: { } loss } => [loss],
        _ => [.. found.Result.Metrics?.Select(metric => metric.Value) ?? []],
    };

    private static bool Agree(double[] left, double[] right) => left.Length == right.Length && left.Zip(right).All(
        pair => Math.Abs(pair.First - pair.Second) <= Tolerance * Math.Max(1, Math.Abs(pair.First)));

    /// <summary>Returns null if the outputs agree, and if the module has no repeatable outputs to compare with.</summary>
    private string? FindDifference(TrainerLease lease, int site, ExampleSet? examples, ReadOnlySpan<float> model, string? file)
    {
        foreach (Evaluate question in ListQuestions(lease, site, examples))
        {
            if (TryEvaluate(lease, question, model) is not [_, ..] outputs)
            {
                continue;
            }

            // A recurrent layer may carry its state from one call to the next.
            if (!Agree(outputs, TryEvaluate(lease, question, model)))
            {
                return null;
            }

            try
            {
                double[] fresh = ListOutputs(lease.Process.Evaluate(question with { IsFresh = true, File = file }, model));
                return Agree(outputs, fresh) ? null : "they differ on this site's examples";
            }
            catch (TrainerException error)
            {
                return error.IsOver || error.Classify() != NodeFailure.Trainer ? null : $"it fails: {error.Message.TrimEnd('.')}";
            }
        }

        return null;
    }

    /// <summary>Lists a few training rows, and then the test examples for code that can evaluate only those.</summary>
    private IEnumerable<Evaluate> ListQuestions(TrainerLease lease, int site, ExampleSet? examples)
    {
        Evaluate question = lease.CreateQuestion(site) with
        {
            Site = processes.NameOf(site), WantsAnswers = true, IsOptional = true,
        };
        int[] rows = [.. Enumerable.Range(0, (int)Math.Min(Rows, examples?.Count ?? processes.CountOwnExamples(site)))];
        if (examples is not null)
        {
            lease.Process.Take(TrainerProcesses.Passing, examples.Subset(rows));
            return [question with { Set = TrainerProcesses.Passing }];
        }

        Evaluate training = question with { IsTraining = true, Rows = rows };
        return processes.Ready.HasTests ? [training, question] : [training];
    }

    private static double[] TryEvaluate(TrainerLease lease, Evaluate question, ReadOnlySpan<float> model)
    {
        try
        {
            return lease.Process.IsBusy ? [] : ListOutputs(lease.Process.Evaluate(question, model));
        }
        catch (TrainerException)
        {
            // What the trainer cannot evaluate has no score that a file could miss.
            return [];
        }
    }
}
